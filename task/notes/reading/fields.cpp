#include "task/notes/reading/fields.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/placeholders.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// This name and the later ones of its role are the note's ID only beside a line number.
constexpr std::string_view first_id_of_rows = "notecsnid";

/// Of a role that occurs more than once, the field whose name stands first here is taken; only for
/// texts that would be a guess. The patient's names are in field_names.cpp.
/// All names are as simplified() leaves them.
constexpr std::pair<std::string_view, FieldRole> field_aliases[] = {
    {"noteid reportid documentid docid rowid notecsnid notekey clinicalnotekey orderprocid orderid "
     "messageid",
     FieldRole::note},
    {"line lineno linenr linenum linenbr linenumber lineid noteline notelineno notelinenum "
     "notelinenumber textline lineseq textseq seq seqno seqnr seqnum sequence sequenceno "
     "sequencenumber chunk chunkno chunkindex part partno zeile zeilennr",
     FieldRole::line},
    {"label labels", FieldRole::label},
    {"system systemprompt", FieldRole::system},
    {"history", FieldRole::history},
    {"speciality specialty medicalspecialty", FieldRole::speciality},
    {"split", FieldRole::split},
    {"text note notetext notes clinicalnote clinicalnotes clinicaltext fulltext freetext report "
     "reporttext content body document documenttext narrative transcription brieftext befundtext "
     "berichtstext texte texto testo tekst",
     FieldRole::text},
    {"prompt", FieldRole::prompt},
    {"completion", FieldRole::completion},
    {"instruction", FieldRole::instruction},
    {"input", FieldRole::input},
    {"output", FieldRole::output},
    {"messages conversations conversation", FieldRole::messages},
};

/// Orders the names of one role.
std::size_t alias_rank(std::string_view name) {
  const std::string simple = simplified(name);
  for (const auto& [names, role] : field_aliases) {
    if (const std::size_t at = find_word(names, simple); at != names.npos) return at;
  }
  return std::string_view::npos;
}

/// The role that stands for the whole form of a note: text, completion, output or messages.
FieldRole form_of(FieldRole role) {
  if (role < FieldRole::text) return FieldRole::other;
  if (role == FieldRole::prompt) return FieldRole::completion;
  if (role == FieldRole::instruction || role == FieldRole::input) return FieldRole::output;
  return role;
}

/// Whether one field is all of the text.
bool is_whole(FieldRole role) { return role == FieldRole::text || role == FieldRole::messages; }

/// The way out of both errors about texts.
std::string name_it(std::string_view field) {
  return "; name the field to use with " + how_to_set("text", field);
}

/// In a table without a header, or an object with a key for each patient, the "names" are ids.
bool may_be_an_id(const std::string& name) {
  constexpr std::ptrdiff_t fewest_digits = 3;
  return std::ranges::count_if(name, is_digit) >= fewest_digits;
}

Error no_text(std::span<const std::string> found, const ReadOptions& given) {
  std::vector<std::string> names{found.begin(), found.end()};
  std::replace_if(names.begin(), names.end(), may_be_an_id, "(a name that may be an id)");
  if (!given.text.empty() && place_of_field(found, given.text)) {
    return Error{Errc::malformed,
                 fmt::format("the input '{}' has no answer; name its field with {}",
                             shown(given.text), how_to_set("answer", "NAME"))};
  }
  if (!given.text.empty()) {
    return Error{Errc::malformed, fmt::format("there is no field '{}'; the fields are {}",
                                              shown(given.text), list_names(names))};
  }
  return Error{
      Errc::malformed,
      fmt::format("no field is known to hold the text; the fields are {}", list_names(names)) +
          name_it("NAME") +
          (given.is_verbatim || !given.answer.empty()
               ? ""
               : "; --answer names a field that the model learns to write")};
}

/// One of the fields that could hold the text, and the form of a note that it stands for.
struct TextCandidate {
  FieldRole form;
  std::size_t place;
};

/// Other forms than plain text that the record has, whole or in part.
void add_pairs(const FieldChoice& choice, std::vector<TextCandidate>& candidates) {
  const auto add = [&](FieldRole form, std::optional<std::size_t> place) {
    if (place) candidates.push_back({form, *place});
  };
  const auto completion = choice[FieldRole::completion];
  if (choice[FieldRole::instruction] && choice[FieldRole::output]) {
    add(FieldRole::output, choice[FieldRole::output]);
    // Such records often have the whole prompt once more.
    if (completion) add(FieldRole::completion, completion);
  } else {
    add(FieldRole::completion, completion ? completion : choice[FieldRole::prompt]);
  }
}

/// Adds the abstracts, unless there is an instruction that a model is yet to answer.
void add_last_resort(const FieldChoice& choice, std::span<const std::string> names,
                     const ReadOptions& options, std::vector<TextCandidate>& candidates) {
  if (choice[FieldRole::instruction] && options.is_verbatim) return;
  for (std::size_t i = 0; i < names.size() && options.text.empty(); ++i) {
    if (is_abstract_name(names[i]) && !choice.uses(i)) candidates.push_back({FieldRole::text, i});
  }
}

/// Returns the first of the `wanted` fields that the user has given no other role.
std::optional<std::size_t> first_field(std::initializer_list<std::string_view> wanted,
                                       const FieldChoice& choice,
                                       std::span<const std::string> names) {
  for (const std::string_view name : wanted) {
    const auto place = place_of_field(names, name);
    const auto has_it = [&](const NamedRole& named) { return choice[named.role] == place; };
    if (place && std::ranges::none_of(named_roles, has_it)) return place;
  }
  return {};
}

/// Chooses such pairs as input and output, or instruction and response, and returns whether there
/// is one. These names also stand beside texts, so they count only where nothing else is the text.
bool choose_other_pair(FieldChoice& choice, std::span<const std::string> names, bool needs_answer) {
  const auto answer = first_field({"output", "completion", "response", "answer"}, choice, names);
  const auto question = first_field({"instruction", "question"}, choice, names);
  auto input = first_field({"input"}, choice, names);
  if (question && !input) input = first_field({"context"}, choice, names);
  if (needs_answer && !answer) return false;
  if (choice[FieldRole::prompt]) {
    choice.set(FieldRole::completion, answer);
    for (const auto role : {FieldRole::instruction, FieldRole::input, FieldRole::output})
      choice.set(role, {});
    return true;
  }
  if (!question && !input) return false;
  choice.set(FieldRole::instruction, question);
  choice.set(FieldRole::input, input);
  choice.set(FieldRole::output, answer);
  choice.set(FieldRole::completion, {});
  return true;
}

/// Returns the half of a pair that is a text by itself, because the user names it or it has labels.
std::optional<std::size_t> lone_input(const FieldChoice& choice, std::span<const std::string> names,
                                      const ReadOptions& options) {
  if (options.asked.reads_inputs) return {};
  if (!options.text.empty()) return place_of_field(names, options.text);
  const bool has_labels = choice[FieldRole::label] || !options.label.empty() ||
                          !options.label_file.empty() || !options.asked.labels.empty();
  return has_labels ? choice[FieldRole::input] : std::nullopt;
}

/// Leaves only the roles of one form of text.
void keep_form(FieldChoice& choice, const TextCandidate& text) {
  for (std::size_t i = 0; i < field_role_count; ++i) {
    const auto role = static_cast<FieldRole>(i);
    if (form_of(role) != FieldRole::other && form_of(role) != text.form) choice.set(role, {});
  }
  if (is_whole(text.form)) choice.set(text.form, text.place);
  if (text.form != FieldRole::text) return;
  choice.set(FieldRole::system, {});
  choice.set(FieldRole::history, {});
}

}  // namespace

FieldRole usual_role(std::string_view name) {
  const FieldRole role = look_up_word<field_aliases>(simplified(name));
  if (role != FieldRole::other) return role;
  return rank_id_name(name).names_patient() ? FieldRole::patient : FieldRole::other;
}

std::string list_names(std::span<const std::string> names, std::size_t most) {
  std::vector<std::string> listed;
  for (const std::string& name : names.first(std::min(names.size(), most))) {
    listed.push_back(shown(name));
  }
  if (names.size() > most) listed.push_back(fmt::format("{} more", names.size() - most));
  return listed.empty() ? "none" : fmt::format("{}", fmt::join(listed, ", "));
}

bool FieldChoice::uses(std::size_t place) const {
  return std::find(places_.begin(), places_.end(), place) != places_.end() ||
         std::ranges::count(parts, place) + std::ranges::count(answer_parts, place) > 0;
}

std::vector<std::size_t> FieldChoice::inputs() const {
  std::vector<std::size_t> places;
  const auto add = [&places](std::optional<std::size_t> place) {
    if (place && std::ranges::count(places, *place) == 0) places.push_back(*place);
  };
  std::ranges::for_each(parts, add);
  for (const auto role : {FieldRole::system, FieldRole::history, FieldRole::text, FieldRole::prompt,
                          FieldRole::instruction, FieldRole::input, FieldRole::messages})
    add((*this)[role]);
  return places;
}

FieldFinder::FieldFinder(ReadOptions names, bool needs_text)
    : names_{std::move(names)},
      needs_text_{needs_text},
      template_columns_{columns_in_template(names_.pairs.input)} {
  // What follows an equals sign names the column of the label file.
  for (std::string* name : {&names_.patient, &names_.note})
    name->resize(std::min(name->find('='), name->size()));
  if (is_switched_off(names_.answer) || !needs_text_) names_.answer.clear();
  for (const Placeholder& one : find_placeholders(names_.answer))
    answer_columns_.push_back(one.name);
  if (names_.text.empty()) return;
  text_form_ = form_of(usual_role(names_.text));
  if (text_form_ == FieldRole::other) text_form_ = FieldRole::text;
}

FieldRole FieldFinder::role_of(std::string_view name) const {
  const std::string simple = simplified(name);
  const auto is_named = [&simple](const std::string& given) {
    return !given.empty() && simplified(given) == simple;
  };
  if (is_named(names_.answer)) return FieldRole::output;
  if (is_whole(text_form_) && is_named(names_.text)) return text_form_;
  const FieldRole role = usual_role(name);
  bool is_other = form_of(role) != FieldRole::other && !names_.text.empty() &&
                  (is_whole(text_form_) || form_of(role) != text_form_);
  is_other |= !names_.answer.empty() && !is_named(names_.text) &&
              (role == FieldRole::output || role == FieldRole::completion);
  is_other |= role >= FieldRole::label && is_answer_part(name);
  for (const NamedRole& named : named_roles) {
    const std::string& given = names_.*named.option;
    if (is_named(given)) return named.role;
    is_other |= role == named.role && !given.empty();
  }
  return is_other ? FieldRole::other : role;
}

bool FieldFinder::is_weak_column(std::string_view name) const {
  if (needs_text_) return is_abstract_name(name) || wants(name);
  return rank_plain_id_name(name) > 0 || case_id_kind(name) > 0 ||
         rank_id_name(name).kind <= IdName::personal;
}

bool FieldFinder::is_better(FieldRole role, const std::string& name,
                            const std::string& other) const {
  const auto is_given = [this](const std::string& field) {
    return field == names_.text || std::ranges::any_of(named_roles, [&](const NamedRole& named) {
             return field == names_.*named.option;
           });
  };
  if (is_given(name) || is_given(other)) return !is_given(other);
  if (role != FieldRole::patient) return alias_rank(name) < alias_rank(other);
  // The alphabet breaks ties, so that the order of the fields does not matter.
  return std::pair{rank_id_name(name), simplified(name)} <
         std::pair{rank_id_name(other), simplified(other)};
}

Status FieldFinder::keep_rows_with_note(FieldChoice& choice,
                                        std::span<const std::string> names) const {
  const auto note = choice[FieldRole::note];
  if (choice[FieldRole::line] && note && choice[FieldRole::text]) return {};
  if (choice[FieldRole::line] && !names_.line.empty()) {
    return Error{Errc::invalid_config,
                 choice[FieldRole::text]
                     ? "rows are joined by their note's ID, but no field is known to hold it; "
                       "name it with " +
                           how_to_set("note", "NAME")
                     : "only the rows of plain texts can be joined; leave out the setting 'line'"};
  }
  choice.set(FieldRole::line, {});
  if (note && names_.note.empty() && alias_rank(names[*note]) >= alias_rank(first_id_of_rows)) {
    choice.set(FieldRole::note, {});
  }
  return {};
}

Status FieldFinder::choose_named_pair(FieldChoice& choice,
                                      std::span<const std::string> names) const {
  if (simplified(names_.text) == simplified(names_.answer))
    return Error{Errc::malformed,
                 "the text and the answer are the same field; name two different ones"};
  const auto input = place_of_field(names, names_.text);
  if (!names_.text.empty() && !input) return no_text(names, names_);
  const auto answer = place_of_field(names, names_.answer);
  // The input is chosen as if there were no answer, so new notes are later read in the same way.
  ReadOptions of_input = names_;
  of_input.is_verbatim = of_input.asked.reads_inputs = true;
  of_input.answer.clear();
  std::vector<std::string> others{names.begin(), names.end()};
  if (answer) others[*answer] = "(the answer)";
  const FieldRole usual = usual_role(names_.text);
  if (input && (usual == FieldRole::output || usual == FieldRole::completion))
    others[*input] = of_input.text = "(the input)";
  HIPPOCRYPT_TRY(choice, FieldFinder{of_input}.choose_usual(others));
  if (!answer) {
    const Error missing = no_text(names, {.text = names_.answer});
    if (names_.answer.find(',') == std::string::npos) return missing;
    return missing.with_detail(missing.detail + "; join several columns as in '{first}; {second}'");
  }
  for (const auto role : {FieldRole::text, FieldRole::messages}) {
    if (choice[role]) choice.set(FieldRole::prompt, choice[role]);
    choice.set(role, {});
  }
  choice.set(choice[FieldRole::prompt] ? FieldRole::completion : FieldRole::output, answer);
  return {};
}

Status FieldFinder::choose_text(FieldChoice& choice, std::span<const std::string> names) const {
  std::vector<TextCandidate> candidates;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (const FieldRole role = role_of(names[i]); is_whole(role)) candidates.push_back({role, i});
  }
  const auto is_given = [&](const TextCandidate& text) { return names[text.place] == names_.text; };
  if (std::any_of(candidates.begin(), candidates.end(), is_given)) {
    std::erase_if(candidates, [&](const TextCandidate& text) { return !is_given(text); });
  }
  add_pairs(choice, candidates);
  if (candidates.empty()) add_last_resort(choice, names, names_, candidates);
  const bool is_half = candidates.size() == 1 && candidates.front().form == FieldRole::completion &&
                       !(choice[FieldRole::prompt] && choice[FieldRole::completion]);
  const bool allows_pair = names_.text.empty() || place_of_field(names, names_.text);
  if (candidates.empty() || is_half) {
    const auto text = lone_input(choice, names, names_);
    // A model is asked with the same text as in training, whatever other columns there are.
    const bool is_text =
        text && text == choice[FieldRole::input] && !choice[FieldRole::instruction];
    if (allows_pair && choose_other_pair(choice, names, !names_.is_verbatim || is_text)) return {};
    if (text) candidates = {{FieldRole::text, *text}};
  }
  if (candidates.empty()) return no_text(names, names_);
  if (candidates.size() > 1) {
    const std::string first = shown(names[candidates[0].place]);
    return Error{Errc::malformed, fmt::format("'{}' and '{}' could both be the text", first,
                                              shown(names[candidates[1].place])) +
                                      name_it(first)};
  }
  keep_form(choice, candidates.front());
  // choose_other_pair gives the context to the same record while it has no output yet.
  if (names_.pairs.has_second_rules && choice[FieldRole::instruction] && !choice[FieldRole::input])
    choice.set(FieldRole::input, first_field({"context"}, choice, names));
  for (const auto half : {FieldRole::prompt, FieldRole::completion}) {
    const bool is_needed = half == FieldRole::prompt || !names_.is_verbatim;
    if (candidates.front().form == FieldRole::completion && is_needed && !choice[half]) {
      return Error{Errc::malformed,
                   fmt::format("field '{}' is missing; a prompt and its completion go together",
                               half == FieldRole::prompt ? "prompt" : "completion")};
    }
  }
  return {};
}

Result<FieldChoice> FieldFinder::choose_usual(std::span<const std::string> names) const {
  FieldChoice choice;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const FieldRole role = role_of(names[i]);
    if (role == FieldRole::other || is_whole(role)) continue;
    const auto taken = choice[role];
    if (!taken || is_better(role, names[i], names[*taken])) choice.set(role, i);
  }
  if (!needs_text_) return choice;
  HIPPOCRYPT_TRY_VOID(names_.answer.empty() ? choose_text(choice, names)
                                            : choose_named_pair(choice, names));
  HIPPOCRYPT_TRY_VOID(keep_rows_with_note(choice, names));
  return choice;
}

}  // namespace hippocrypt::notes
