#include "task/survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <utility>

#include <nlohmann/json.hpp>
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/answers/exchange.hpp"
#include "task/config/assertions.hpp"
#include "task/config/task_type.hpp"
#include "task/example.hpp"
#include "task/notes/fact_place.hpp"

namespace hippocrypt::task {
namespace {

/// A column or JSON object with more distinct values holds IDs or free text, not a task's list.
constexpr std::size_t most_found_values = 200;

/// Orders whole numbers by their value, before all words.
bool is_listed_before(const std::string& a, const std::string& b) {
  const auto rank = [](const std::string& value) {
    std::string key = label_key(value);
    const std::size_t digits =
        std::all_of(key.begin(), key.end(), is_digit) ? key.size() : SIZE_MAX;
    return std::pair{digits, std::move(key)};
  };
  return rank(a) < rank(b);
}

bool is_rare(const ValueTally& tally) { return tally.notes > 0 && tally.is_rare(); }

std::string tally_table(const char* noun, const TaskConfig& task,
                        const std::vector<std::string>& values,
                        const std::vector<ValueTally>& tallies) {
  TextTable table{{{noun}, {"notes", Align::right}, {"patients", Align::right}}};
  std::vector<std::size_t> printed(values.size());
  std::iota(printed.begin(), printed.end(), 0);
  if (task.labels.size() > many_labels) {
    std::ranges::stable_sort(printed, std::greater{},
                             [&](std::size_t i) { return tallies[i].notes; });
    printed.resize(10);
  }
  for (const std::size_t i : printed) {
    std::string name = shown(values[i], most_task_value_bytes);
    if (!task.label_names.empty()) name += " (" + shown(task.label_names[i], 60) + ')';
    table.add_row(
        {std::move(name), std::to_string(tallies[i].notes),
         std::to_string(tallies[i].patients.size()) + (is_rare(tallies[i]) ? " (rare)" : "")});
  }
  if (printed.size() == values.size()) return table.str();
  return fmt::format("{}These are the most frequent of {} labels.\n", table.str(), values.size());
}

std::string rare_values_warning(const char* noun, const std::vector<std::string>& values,
                                const std::vector<ValueTally>& tallies) {
  std::vector<std::string> rare;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (is_rare(tallies[i])) rare.push_back(values[i]);
  }
  if (rare.empty()) return {};
  return fmt::format(
      "fewer than {0} patients have {1}, and a rare {2} in the shared list can identify a patient; "
      "remove it from task.{2}s, unless the list was agreed on without looking at the notes",
      few_patients, quoted_values(rare), noun);
}

}  // namespace

NoteLabels labels_in(const std::vector<std::string>& cell, const TaskConfig& task) {
  notes::Note note;
  note.annotate({.labels = cell});
  return labels_of(note, task);
}

void ValueTally::add(const ValueTally& other) {
  notes += other.notes;
  patients.insert(other.patients.begin(), other.patients.end());
}

void TaskSurvey::add(const notes::NoteFile& file, bool counts_quotes) {
  for (const notes::Split split : {notes::Split::train, notes::Split::heldout}) {
    for (const auto& positions : notes::positions_by_patient(file.notes, split)) {
      for (const std::uint32_t at : positions) add_note(file.notes[at], patients_, counts_quotes);
      ++patients_;
    }
  }
  first_patients_.push_back(patients_);
  for (const std::string& field : file.report.cases.fields) {
    if (std::ranges::count(fields_, label_key(field), label_key) == 0) fields_.push_back(field);
  }
  has_categories_ |= lower(file.report.fields.label) == "category";
  for (const std::string& column : file.report.ignored) {
    if (lower(column).find("label") != std::string::npos) label_column_ = column;
  }
}

void TaskSurvey::add_note(const notes::Note& note, std::size_t patient, bool counts_quotes) {
  const ValueTally once{1, {patient}};
  const std::string completion{note.has_facts() ? "" : without_outer_spaces(completion_of(note))};
  ++notes_;
  uncoded_notes_ += note.is_uncoded ? 1U : 0U;
  if (note.has_facts() || note.has_blank_answer || !completion.empty()) {
    add_prompt(note);
    prompts_.add(once);
    if (!note.has_facts()) ++free_answers_;
  }
  if (!note.known().labels.empty()) {
    ++labelled_notes_;
    labels_[note.known().labels].add(once);
  }
  const auto found = facts_of(note, {});
  if (!found) {
    if (is_task_value(completion)) answers_[{completion}].add(once);
    return;
  }
  ++fact_notes_;
  add_links(found->spans, once);
  const std::string_view document = document_of(note, {});
  std::set<std::string> kinds;
  for (const notes::Mention& fact : found->facts) {
    ++facts_;
    if (counts_quotes && (!found->spans.empty() || notes::find_value(document, fact.value)))
      ++quoted_facts_;
    if (is_task_value(fact.kind)) kinds.insert(fact.kind);
  }
  std::set<std::string> bare_kinds;
  AssertionSet assertions = 0;
  for (const std::string& kind : kinds) {
    kinds_[kind].add(once);
    bare_kinds.emplace(bare_kind(kind));
    assertions |= assertions_of_kind(kind);
  }
  for (const std::string& kind : bare_kinds) bare_kinds_[kind].add(once);
  for (const std::string& name : names_of_assertions(assertions)) assertions_[name].add(once);
}

void TaskSurvey::add_prompt(const notes::Note& note) {
  const bool has_system = !note.turns.empty() && note.turns.front().role == notes::Role::system;
  const std::string system = has_system ? turns_of(note, {}).front().text : "";
  system_ = system_.value_or(system) == system ? system : "";
  std::string_view prompt = document_of(note, {});
  // Such a note has a default template.
  if (note.has_facts() || prompt.size() < note.prompt.size()) prompt = {};
  if (!beginning_ || !ending_) beginning_ = ending_ = std::string{prompt};
  std::string &first = *beginning_, &last = *ending_;
  first.erase(std::mismatch(first.begin(), first.end(), prompt.begin(), prompt.end()).first,
              first.end());
  last.erase(
      last.begin(),
      std::mismatch(last.rbegin(), last.rend(), prompt.rbegin(), prompt.rend()).first.base());
}

/// Returns the instruction that all prompts have around their documents, in whole lines or up to a
/// colon; empty if there is none. Without it, only a document's first window would have it.
std::string TaskSurvey::shared_template(bool needs_whole_lines) const {
  if (!beginning_ || !ending_ || beginning_ == ending_ || prompts_.is_rare()) return {};
  std::size_t size = beginning_->rfind('\n') + 1;  // 0 without a line break
  const std::size_t colon = beginning_->rfind(": ");
  if (colon != std::string::npos && !needs_whole_lines) size = std::max(size, colon + 2);
  const std::string before = beginning_->substr(0, size);
  const std::string after = ending_->substr(std::min(ending_->find('\n'), ending_->size()));
  const std::string both = before + after;
  const bool is_usable = !after_spaces(both).empty() && both.size() < most_template_bytes / 2 &&
                         both.find(text_placeholder) == std::string::npos;
  return is_usable ? before + std::string{text_placeholder} + after : std::string{};
}

ValueTally TaskSurvey::with_several(const TaskConfig& task) const {
  ValueTally several;
  for (const auto& [cell, tally] : cells()) {
    if ((task.labels.empty() ? cell.size() : labels_in(cell, task).known.size()) > 1)
      several.add(tally);
  }
  return several;
}

Status TaskSurvey::list_labels(TaskConfig& task, bool has_head) const {
  if (!task.fields.empty()) return list_fields(task);
  std::map<std::string, std::string> by_key;
  std::size_t labelled = 0, uses = 0;
  task.multi_label |= with_several(task).notes > 0;
  for (const auto& [cell, tally] : cells()) {
    labelled += tally.notes;
    uses += tally.notes * cell.size();
    for (const std::string& value : cell) {
      if (is_task_value(value) && !is_listed(value))
        by_key.emplace(label_key(value), without_outer_spaces(value));
    }
  }
  if (!task.labels.empty()) return {};
  if (by_key.empty() && listed_.labels.empty()) {
    return Error{Errc::invalid_config,
                 "the notes have no labels; name their column with --label NAME, and add "
                 "--label-file FILE if it is in a table of its own"};
  }
  const std::size_t count = listed_.labels.size() + by_key.size();
  const bool are_unique = by_key.size() > 20 && 2 * by_key.size() > uses;
  if (count > (has_head ? most_labels(task) : most_found_values) || are_unique ||
      count < (task.multi_label ? 1U : 2U)) {
    return Error{Errc::invalid_config,
                 fmt::format("{} notes have {} distinct label{}, which is too {} for a list of "
                             "labels; name another column with --label NAME, or list the labels to "
                             "learn with --labels",
                             labelled, count, count == 1 ? "" : "s", count == 1 ? "few" : "many")};
  }
  for (const auto& [key, label] : by_key) task.labels.push_back(label);
  std::sort(task.labels.begin(), task.labels.end(), is_listed_before);
  task.labels.insert_range(task.labels.begin(), listed_.labels);
  return {};
}

Status TaskSurvey::list_assertions(TaskConfig& task, const TaskConfig& given, bool has_head) const {
  if (!type_of(task).has_key("assertions")) return {};
  // A user's own kinds are learned as they are written.
  if (task.assertions.empty() && given.kinds.empty() &&
      (has_head || task.type == assertion_type().name)) {
    for (const std::string_view name : assertion_names) {
      if (assertions_.contains(std::string{name})) task.assertions.emplace_back(name);
    }
  }
  // A table of phrases marks only some mentions, so it cannot teach a model to find them.
  const bool has_phrases = bare_kinds_.size() == 1 && bare_kinds_.contains("phrase");
  if (has_phrases && !given.is_declared() && !task.assertions.empty())
    task.type = assertion_type().name;
  if (task.type != assertion_type().name || !task.assertions.empty()) return {};
  return Error{Errc::invalid_config,
               "no mention of the notes is marked as absent, possible, past or somebody else's; "
               "annotate that, or say what an attribute means with --attribute NAME=absent"};
}

TaskProposal TaskSurvey::recognise(TaskConfig task, bool prefers_labels, bool has_head) const {
  const bool has_facts = 2 * fact_notes_ > notes_;
  const bool has_quotes = has_facts && !kinds_.empty() && kinds_.size() <= most_found_values &&
                          2 * quoted_facts_ > facts_;
  std::string remark;
  const bool has_labels = !has_categories_ && 2 * labelled_notes_ > notes_;
  if (prefers_labels ? labelled_notes_ > 0 : has_labels && !has_quotes) {
    TaskConfig labelled = task;
    labelled.type = classification_type().name;
    const Status listed = list_labels(labelled, has_head);
    if (listed) return {std::move(labelled)};
    remark = "The labels are not used: " + listed.error().detail + '.';
  } else if (labelled_notes_ > 0) {
    remark = fmt::format("{} of the {} notes have labels; --task classification learns those.",
                         labelled_notes_, notes_);
  } else if (fact_notes_ > 0 && !has_quotes) {
    remark = fmt::format(
        "{} of the {} notes have an answer in JSON, with {} kinds, and {} of its {} values are "
        "quoted from their note; --task extraction learns to quote them.",
        fact_notes_, notes_, kinds_.size(), quoted_facts_, facts_);
  } else if (!label_column_.empty() && !has_quotes) {
    remark = fmt::format("The column '{0}' is not used; --label {0} learns it as a label.",
                         shown(label_column_));
  }
  task.type = has_quotes ? extraction_type().name : text_type().name;
  if (!has_quotes && 2 * free_answers_ > notes_) task.type = generation_type().name;
  return {std::move(task), std::move(remark)};
}

Result<TaskProposal> TaskSurvey::propose(TaskConfig given, bool prefers_labels,
                                         bool has_head) const {
  // Assertions alone leave open whether mentions are also found.
  if (given.assertions.empty() || !given.kinds.empty()) given.type = implied_type(given);
  // An encoder cannot learn text instead, so it gets the reason why named labels are unusable.
  const bool needs_labels = has_head && prefers_labels && labelled_notes_ > 0 && fact_notes_ == 0;
  if (!given.is_declared() && (!given.label_names.empty() || given.multi_label ||
                               !given.fields.empty() || !fields_.empty() || needs_labels)) {
    given.type = classification_type().name;
  }
  if (given.type == classification_type().name) {
    if (given.fields.empty()) given.fields = fields_;
    HIPPOCRYPT_TRY_VOID(list_labels(given, has_head));
  }
  TaskProposal proposal =
      given.is_declared() ? TaskProposal{given} : recognise(given, prefers_labels, has_head);
  TaskConfig& task = proposal.task;
  // Beside a list, annotated mentions keep their assertions, although the list has named the kinds.
  HIPPOCRYPT_TRY_VOID(
      list_assertions(task, task.terms->empty() ? given : TaskConfig{given.type}, has_head));
  const auto is_marked = [this](const std::string& kind) { return bare_kinds_.contains(kind); };
  if (!task.terms->empty() && !bare_kinds_.empty() && std::ranges::none_of(task.kinds, is_marked)) {
    return Error{Errc::invalid_config,
                 fmt::format("the annotated notes never mark {}, the list's kind; give it one of "
                             "theirs, as in --terms {}=FILE",
                             quoted_values(task.kinds), shown(bare_kinds_.begin()->first))};
  }
  if (task.type == extraction_type().name && task.kinds.empty()) {
    if (kinds_.empty()) {
      return Error{Errc::invalid_config,
                   "the notes have no facts; extraction needs annotations, or completions such as "
                   R"({"drug":["aspirin"]} (docs/reference/notes.md))"};
    }
    for (const auto& [kind, tally] : kinds_for(task)) task.kinds.push_back(kind);
  }
  if (task.type != text_type().name && task.prompt_template.empty() && task.input.empty()) {
    task.prompt_template = shared_template(task.writes_answers());
  }
  if (task.writes_answers() && task.instruction.empty() && !prompts_.is_rare() && system_ &&
      system_->size() <= most_template_bytes)
    task.instruction = *system_;
  return proposal;
}

TaskSummary TaskSurvey::answer_summary(const TaskConfig& task) const {
  std::string text = fmt::format(
      "task: generation, from {} inputs with their answers; only the answers are learned\n",
      prompts_.notes);
  if (prompts_.notes < notes_)
    text += fmt::format("{} notes are left out, as they lack an input or an answer.\n",
                        notes_ - prompts_.notes);
  for (const auto& [key, value] : {std::pair{"instruction", task.instruction},
                                   {"template", task.prompt_template},
                                   {"input", task.input}}) {
    if (!value.empty())
      text += fmt::format("{} (public): {}\n", key,
                          shown(nlohmann::json(value).dump(), most_template_bytes));
  }
  if (task.instruction.empty() && task.prompt_template.empty())
    text += "--instruction tells the model in one public sentence what to write.\n";
  return {text + code_advice(task)};
}

TaskSummary TaskSurvey::summary(const TaskConfig& task) const {
  if (task.writes_answers()) return answer_summary(task);
  TaskSummary out = task.fields.empty() ? value_summary(task) : field_summary(task);
  out.text += link_summary(task);
  if (task.assertions.empty()) return out;
  std::vector<ValueTally> tallies;
  for (const std::string& name : task.assertions)
    tallies.push_back(assertions_.contains(name) ? assertions_.at(name) : ValueTally{});
  out.text += tally_table("assertion", task, task.assertions, tallies) +
              "These are learned for all kinds together, and become public; --assertions gives "
              "another list.\n";
  const std::string rare = rare_values_warning("assertion", task.assertions, tallies);
  out.warning += (out.warning.empty() || rare.empty() ? "" : "; ") + rare;
  return out;
}

TaskSummary TaskSurvey::value_summary(const TaskConfig& task) const {
  if (task.kinds.empty() && task.labels.empty()) return {"task: " + task.type + '\n'};
  const bool is_extraction = task.type == extraction_type().name;
  const char* const noun = is_extraction ? "kind" : "label";
  const std::vector<std::string>& values = is_extraction ? task.kinds : task.labels;
  std::vector<ValueTally> tallies(values.size());
  std::size_t unused = notes_, outside = 0;
  if (is_extraction) {
    unused -= fact_notes_;
    for (const auto& [kind, tally] : kinds_for(task)) {
      const auto place = std::find(values.begin(), values.end(), kind);
      if (place == values.end()) outside += tally.notes;
      if (place != values.end()) tallies[static_cast<std::size_t>(place - values.begin())] = tally;
    }
  } else {
    for (const auto& [cell, tally] : cells()) {
      const NoteLabels labels = labels_in(cell, task);
      outside += labels.outside * tally.notes;
      if (!labels.is_usable) continue;
      unused -= tally.notes;
      for (const std::size_t label : labels.known) tallies[label].add(tally);
    }
    if (task.multi_label) unused = uncoded_notes_;
  }
  std::string text = fmt::format("task: {}{}\n", task.type,
                                 task.multi_label ? ", with any number of labels for a note" : "");
  text += tally_table(noun, task, values, tallies);
  if (outside > 0) {
    text += fmt::format("{} times, a note has a {} outside this list, which is left out.\n",
                        outside, noun);
  }
  if (!task.terms->empty()) {
    if (fact_notes_ == 0)
      text = "task: extraction of " + shown(word_list(values, "and"), 400) + '\n';
    text +=
        fmt::format("{} of the {} notes have no annotations, and teach the matches of {} terms.\n",
                    unused, notes_, task.terms->size());
  } else if (unused > 0) {
    const char* wanted = task.multi_label ? "any code yet" : "exactly one of these labels";
    text += fmt::format("{} of the {} notes are left out, as they do not have {}.\n", unused,
                        notes_, is_extraction ? "annotations" : wanted);
  }
  if (!task.prompt_template.empty()) {
    const std::string quoted = nlohmann::json(task.prompt_template).dump();
    text += "template: " + shown(quoted, most_template_bytes) + '\n';
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (is_listed(values[i])) tallies[i] = {};  // A public value identifies nobody.
  }
  return {std::move(text), rare_values_warning(noun, values, tallies)};
}

}  // namespace hippocrypt::task
