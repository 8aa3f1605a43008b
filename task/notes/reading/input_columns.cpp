// Chooses the columns that a template names, or on which a model was trained.

#include <fmt/format.h>
#include <algorithm>
#include <utility>
#include "base/placeholders.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// A table of `generate` has these columns, and there the column "note" holds IDs.
bool is_column_of_generate(std::string_view name) {
  return name == "input_cut" || name == "answer_cut" || name == "new_numbers";
}

bool is_context_role(FieldRole role) {
  return role == FieldRole::system || role == FieldRole::history;
}

/// Returns whether a field with this name is usually an input by itself.
bool is_whole_input_name(std::string_view name) {
  const FieldRole role = usual_role(name);
  return role == FieldRole::text || role == FieldRole::prompt || role == FieldRole::messages ||
         is_abstract_name(name);
}

Error missing_column(const std::string& name) {
  return {Errc::malformed,
          fmt::format("the template names the column '{}', which is missing here; add it, even if "
                      "it is empty, or correct its name",
                      shown(name))};
}

}  // namespace

bool is_input_name(std::string_view name) {
  const FieldRole role = usual_role(name);
  if (role != FieldRole::other) return role >= FieldRole::system && !is_answer_role(role);
  return is_abstract_name(name) || is_among({"question", "context"}, simplified(name));
}

bool FieldFinder::is_in_template(std::string_view name) const {
  return !template_columns_.empty() && place_of_field(template_columns_, name);
}

bool FieldFinder::is_answer_part(std::string_view name) const {
  return !answer_columns_.empty() && place_of_field(answer_columns_, name);
}

bool FieldFinder::is_trained_column(std::string_view name) const {
  const std::vector<std::string>& trained = names_.pairs.trained_columns;
  return !trained.empty() && place_of_field(trained, name);
}

bool FieldFinder::wants(std::string_view name) const {
  return is_pair_name(name) || is_in_template(name) || is_answer_part(name) ||
         is_trained_column(name) || is_column_of_generate(name);
}

bool FieldFinder::has_trained_input(std::span<const std::string> names) const {
  if (!names_.text.empty() && !is_trained_column(names_.text)) return false;
  const bool is_single = names_.pairs.trained_columns.size() == 1;
  return std::ranges::any_of(names, [&](const std::string& name) {
    return is_trained_column(name) && (is_single || !is_context_role(usual_role(name)));
  });
}

std::vector<std::string> FieldFinder::without_untrained(std::vector<std::string> header) const {
  if (!template_columns_.empty() || !has_trained_input(header)) return header;
  for (std::string& name : header) {
    if (is_whole_input_name(name) || is_answer_role(role_of(name)) || is_answer_part(name))
      continue;
    if (is_input_name(name) && !is_trained_column(name)) name.clear();
  }
  return header;
}

Result<FieldChoice> FieldFinder::choose_with_text(std::span<const std::string> names,
                                                  std::string text) const {
  ReadOptions options = names_;
  options.text = std::move(text);
  return FieldFinder{std::move(options)}.choose_usual(names);
}

Result<FieldChoice> FieldFinder::choose_trained(std::vector<std::string> names) const {
  for (std::string& name : names) {
    const FieldRole role = role_of(name);
    const bool has_other_use = is_answer_role(role) || role == FieldRole::note;
    if (is_whole_input_name(name) && !is_trained_column(name) && !has_other_use) name.clear();
  }
  const std::vector<std::string>& trained = names_.pairs.trained_columns;
  auto choice = choose_usual(names);
  const auto place = place_of_field(names, trained.front());
  if (trained.size() > 1 || !place) return choice;
  if (choice && std::ranges::count(choice->inputs(), *place) > 0) return choice;
  // The usual names do not lead to this column, so it was named when the model was trained.
  names[*place] = "(the input)";
  return choose_with_text(names, names[*place]);
}

Result<std::size_t> FieldFinder::place_of_text(std::vector<std::string> names) const {
  if (const auto named = place_of_field(names, names_.text); named && !names_.text.empty())
    return *named;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (is_in_template(names[i]) || is_answer_role(role_of(names[i]))) names[i].clear();
    if (names_.text.empty() && is_trained_column(names[i])) return i;
  }
  const FieldFinder of_text{{.text = names_.text, .is_verbatim = true}};
  HIPPOCRYPT_TRY(const FieldChoice choice, of_text.choose_usual(names));
  return choice.inputs().back();
}

Result<FieldChoice> FieldFinder::choose_composed(std::vector<std::string> names) const {
  std::vector<std::size_t> parts;
  std::optional<std::size_t> prompt;  // The composed input will replace the value of this field.
  for (const Placeholder& one : find_placeholders(names_.pairs.input)) {
    auto place = place_of_field(names, one.name);
    if (one.name == "text") {
      HIPPOCRYPT_TRY(place, place_of_text(names));
    }
    if (!place) return missing_column(one.name);
    if (simplified(names[*place]) == simplified(names_.answer)) {
      return Error{
          Errc::malformed,
          fmt::format(
              "the template names the answer's column '{}'; name only the columns of the input",
              shown(names_.answer))};
    }
    parts.push_back(*place);
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    const FieldRole role = role_of(names[i]);
    if (role == FieldRole::patient || role == FieldRole::note || role == FieldRole::split) continue;
    if (std::ranges::count(parts, i) > 0) prompt = i;
    if (prompt == i || (is_input_name(names[i]) && !is_answer_role(role))) names[i].clear();
  }
  if (!prompt) return Error{Errc::malformed, "the template names only IDs; name a column of texts"};
  names[*prompt] = "prompt";
  auto choice = choose_with_text(names, "");
  if (choice) choice->parts = std::move(parts);
  if (choice || choice.error().code != Errc::malformed) return choice;
  return Error{Errc::malformed,
               "no column of answers was found beside those of the template; name it with " +
                   how_to_set("answer", "NAME")};
}

Result<std::vector<std::size_t>> FieldFinder::join_answer_parts(
    std::vector<std::string>& names) const {
  std::vector<std::size_t> parts;
  if (answer_columns_.empty() || place_of_field(names, names_.answer)) return parts;
  for (const std::string& name : names) {
    if (name.empty() || is_answer_part(name) || names_.answer.find('{' + name + '}') == name.npos)
      continue;
    return Error{Errc::malformed,
                 fmt::format("a template cannot name the column '{}'; rename it with letters, "
                             "digits, spaces, '_', '-' and '.', beginning with a letter",
                             shown(name))};
  }
  for (const std::string& column : answer_columns_) {
    const auto place = place_of_field(names, column);
    if (!place) return missing_column(column);
    const FieldRole role = role_of(column);
    if (is_in_template(column) || simplified(column) == simplified(names_.text) ||
        role == FieldRole::patient || role == FieldRole::note || role == FieldRole::split) {
      return Error{Errc::malformed,
                   fmt::format("the answer names the column '{}', which holds the input, an ID or "
                               "the split; name only the columns of the answer",
                               shown(column))};
    }
    parts.push_back(*place);
  }
  for (const std::size_t place : parts) names[place].clear();
  names[parts.back()] = names_.answer;  // The composed answer will replace the value of this field.
  return parts;
}

Result<FieldChoice> FieldFinder::choose(std::span<const std::string> names) const {
  std::vector<std::string> usable{names.begin(), names.end()};
  HIPPOCRYPT_TRY(auto answer_parts, join_answer_parts(usable));
  HIPPOCRYPT_TRY(FieldChoice choice, choose_input(std::move(usable)));
  choice.answer_parts = std::move(answer_parts);
  return choice;
}

Result<FieldChoice> FieldFinder::choose_input(std::vector<std::string> names) const {
  const bool may_skip_ids = names_.pairs.has_second_rules || names_.is_verbatim;
  if (may_skip_ids && names_.text.empty() && names_.note.empty() &&
      std::ranges::any_of(names, is_column_of_generate))
    std::ranges::replace(names, std::string{"note"}, std::string{"note (an ID)"});
  if (template_columns_.empty())
    return has_trained_input(names) ? choose_trained(std::move(names)) : choose_usual(names);
  // A model may also be asked with texts that are composed already.
  const bool has_parts =
      std::ranges::any_of(names, [this](const auto& name) { return is_in_template(name); });
  if (names_.is_verbatim && !has_parts && (!names_.text.empty() || place_of_field(names, "text")))
    return choose_usual(names);
  return choose_composed(std::move(names));
}

}  // namespace hippocrypt::notes
