#include "app/records/runs/model_examples.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>

#include "app/common/text_wrap.hpp"
#include "base/file.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "federation/common/versioned_json.hpp"
#include "task/notes/fact_place.hpp"

namespace hippocrypt::app {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MarkedMention, begin, end, kind, details)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MarkedNote, name, text, mentions)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ModelError, patient, note, error, kind, value, expected,
                                   predicted, count, begin, end, before, marked, after)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ComparedAnswer, input, reference, before, after)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ModelExamples, notes, marked, errors, totals)

namespace {

constexpr const char* examples_file = "examples.json";
constexpr federation::JsonFormat examples_format{1, 16U << 20, 16, " is damaged; delete the file"};

std::string one_line(std::string_view text, std::size_t most_bytes) {
  std::string line{text};
  std::ranges::replace_if(line, is_space, ' ');
  return shown(line, most_bytes);
}

}  // namespace

ErrorKey key_of_error(const ModelError& error) {
  return {error.error, error.kind, notes::same_value_key(error.value),
          notes::same_value_key(error.expected), notes::same_value_key(error.predicted)};
}

std::vector<ErrorGroup> error_groups(const ModelExamples& examples, std::size_t most) {
  std::vector<ErrorGroup> groups;
  for (const ModelError& one : examples.errors) {
    if (groups.empty() || groups.back().error != one.error)
      groups.push_back({one.error, examples.totals.at(one.error)});
    auto& distinct = groups.back().distinct;
    if (distinct.size() < most &&
        (distinct.empty() || key_of_error(*distinct.back()) != key_of_error(one)))
      distinct.push_back(&one);
  }
  return groups;
}

Status save_examples(const std::filesystem::path& run_folder, const ModelExamples& examples) {
  ModelExamples kept{examples.notes, examples.marked, {}, examples.totals};
  for (const ErrorGroup& group : error_groups(examples, most_shown_errors)) {
    for (const ModelError* one : group.distinct) kept.errors.push_back(*one);
  }
  nlohmann::json json = kept;
  if (!examples.answers.empty()) json["answers"] = examples.answers;
  json["version"] = examples_format.version;
  const auto text = json.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
  return examples.withdrawals.write_quotations(run_folder / examples_file, as_bytes(text),
                                               Readers::owner);
}

Result<std::optional<ModelExamples>> load_examples(const std::filesystem::path& run_folder) {
  return load_json(run_folder / examples_file, examples_format, [](const nlohmann::json& json) {
    auto examples = json.get<ModelExamples>();
    examples.answers = json.value("answers", examples.answers);
    for (const ModelError& one : examples.errors)
      federation::require_json(examples.totals.contains(one.error));
    for (const MarkedNote& note : examples.marked) {
      for (const MarkedMention& one : note.mentions)
        federation::require_json(one.begin < one.end && one.end <= note.text.size());
    }
    return examples;
  });
}

std::string errors_text(const ModelExamples& examples) {
  if (examples.errors.empty()) return {};
  TextTable table{{{"error"}, {"count", Align::right}, {"most frequent"}}};
  for (const ErrorGroup& group : error_groups(examples, 2)) {
    std::vector<std::string> examples_shown;
    for (const ModelError* one : group.distinct) {
      std::string words = one_line(one->value.empty() ? one->expected : one->value, 20);
      if (one->value.empty() && !one->kind.empty()) words.insert(0, one_line(one->kind, 20) + ": ");
      if (!one->predicted.empty()) words += " -> " + one_line(one->predicted, 20);
      examples_shown.push_back(fmt::format("{} ({})", words, one->count));
    }
    table.add_row({group.error, std::to_string(group.count),
                   fmt::format("{}", fmt::join(examples_shown, "; "))});
  }
  return table.str();
}

std::string example_text(const ModelExamples& examples) {
  constexpr std::size_t most_bytes = 170, most_facts = 4;
  if (!examples.answers.empty()) {
    const ComparedAnswer& one = examples.answers.front();
    return wrap_text(one_line(one.input, most_bytes), "input:   ") +
           wrap_text(one_line(one.before, most_bytes), "before:  ") +
           wrap_text(one_line(one.after, most_bytes), "after:   ");
  }
  const auto size = [](const MarkedNote& note) { return note.text.size(); };
  const auto note = std::ranges::min_element(examples.marked, {}, size);
  if (note == examples.marked.end()) return {};
  std::string text = wrap_text(one_line(note->text, most_bytes), "note:    ");
  const char* lead = "facts:";
  const std::size_t count = std::min(most_facts, note->mentions.size());
  for (const MarkedMention& one : std::span{note->mentions}.first(count)) {
    text += fmt::format("{:<9}{:<18} {}{}\n", lead, one_line(one.kind, 18),
                        one_line(notes::text_at(note->text, {one.begin, one.end}), 40),
                        one.details.empty() ? "" : " (" + one_line(one.details, 40) + ')');
    lead = "";
  }
  if (count == note->mentions.size()) return text;
  return text + fmt::format("{:<9}and {} more\n", lead, note->mentions.size() - count);
}

}  // namespace hippocrypt::app
