// The part of TaskSurvey for public lists, whose values are labels whether or not a patient has
// them.

#include <algorithm>
#include <utility>

#include "task/config/task_type.hpp"
#include "task/example.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {
namespace {

/// Returns a task whose labels are the values of the lists, and which knows their other spellings.
TaskConfig task_of_lists(std::span<const CodeList> lists, ListedAs spelling) {
  TaskConfig task{.type = classification_type().name, .multi_label = true};
  std::set<std::string> keys;
  for (const CodeList& list : lists) {
    for (const ListedValue& value : list.values) {
      const std::string& label = spelling_of(value, spelling);
      if (keys.insert(label_key(label)).second) task.labels.push_back(label);
    }
  }
  return task;
}

NoteLabels listed_in(const std::vector<std::string>& cell, const TaskConfig& listed) {
  notes::Note note;
  note.annotate({.labels = cell});
  return labels_of(note, listed);
}

}  // namespace

void TaskSurvey::take_lists(std::vector<CodeList> lists, const std::string& column,
                            std::vector<std::string> earlier_labels) {
  lists_ = std::move(lists);
  earlier_labels_ = std::move(earlier_labels);
  if (fields_.empty()) apply_lists(lists_, column, earlier_labels_, false);
}

std::size_t TaskSurvey::notes_within(const TaskConfig& listed) const {
  std::size_t notes = 0;
  for (const auto& [cell, tally] : labels_) {
    if (!cell.empty() && !listed_in(cell, listed).known.empty()) notes += tally.notes;
  }
  return notes;
}

void TaskSurvey::apply_lists(std::span<const CodeList> lists, const std::string& field,
                             std::span<const std::string> earlier_values, bool is_named_field) {
  std::vector<CodeList> own;
  std::size_t by_code = 0, by_name = 0;
  for (const CodeList& list : lists) {
    if (is_named_field && !may_list_field(list, field)) continue;
    const std::size_t codes = notes_within(task_of_lists({&list, 1}, ListedAs::code));
    const std::size_t names = notes_within(task_of_lists({&list, 1}, ListedAs::name));
    const bool is_named = !list.field.empty() && !field.empty() && may_list_field(list, field);
    // A terminology may have finer codes than the notes, and a table may only name a few labels.
    if (!is_named && 2 * std::max(codes, names) <= labelled_notes_) continue;
    own.push_back(list);
    by_code += codes;
    by_name += names;
  }
  TaskConfig of_codes = task_of_lists(own, ListedAs::code);
  // A field with one value has room for fewer labels. A longer list only names those of the notes.
  const bool has_lists = 5 * with_several({}).notes > labelled_notes_;
  if (own.empty() || (!has_lists && of_codes.labels.size() >= most_task_values)) return;
  listed_ = std::move(of_codes);
  // A run that continues a model keeps the spelling of its labels.
  const bool has_codes =
      earlier_values.empty()
          ? by_code > by_name
          : std::ranges::find_first_of(earlier_values, listed_.labels) != earlier_values.end();
  if (!has_codes) listed_ = task_of_lists(own, ListedAs::name);
  add_other_spellings(own, listed_);
  for (const auto& [cell, tally] : std::exchange(labels_, {})) labels_[as_listed(cell)].add(tally);
}

std::vector<std::string> TaskSurvey::as_listed(const std::vector<std::string>& cell) const {
  if (cell.empty()) return cell;
  const NoteLabels labels = listed_in(cell, listed_);
  std::vector<std::string> values;
  for (const std::size_t label : labels.known) values.push_back(listed_.labels[label]);
  for (const std::string& value : cell) {
    if (labels.outside > 0 && listed_in({value}, listed_).outside > 0) values.push_back(value);
  }
  return values;
}

bool TaskSurvey::lists_all_labels(const TaskConfig& task) const {
  const auto are_listed = [](const TaskSurvey& survey, const std::vector<std::string>& values) {
    return !survey.listed_.labels.empty() && std::ranges::all_of(values, [&](const auto& value) {
      return value == no_value || survey.is_listed(value);
    });
  };
  if (task.fields.empty()) return are_listed(*this, task.labels);
  return std::ranges::all_of(task.fields, [&](const std::string& field) {
    return are_listed(of_field(field), values_of_field(task.labels, field));
  });
}

}  // namespace hippocrypt::task
