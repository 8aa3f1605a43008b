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

/// Compares two groups of patients. One patient moves the difference of their sizes by at most 1,
/// and so cannot turn a clear majority into the opposite one.
struct Majority {
  std::size_t in_favour = 0, against = 0;

  bool holds() const { return in_favour > against; }
  bool is_clear() const {
    return std::max(in_favour, against) >= std::min(in_favour, against) + few_patients;
  }
};

}  // namespace

void TaskSurvey::take_lists(std::vector<CodeList> lists, const std::string& column,
                            std::vector<std::string> earlier_labels) {
  lists_ = std::move(lists);
  earlier_labels_ = std::move(earlier_labels);
  if (fields_.empty()) apply_lists(lists_, column, earlier_labels_, false);
}

std::size_t TaskSurvey::labelled_patients() const {
  ValueTally labelled;
  for (const auto& [cell, tally] : labels_) {
    if (!cell.empty()) labelled.add(tally);
  }
  return labelled.patients.size();
}

std::size_t TaskSurvey::patients_within(const TaskConfig& listed) const {
  ValueTally within;
  for (const auto& [cell, tally] : labels_) {
    if (!cell.empty() && !labels_in(cell, listed).known.empty()) within.add(tally);
  }
  return within.patients.size();
}

bool TaskSurvey::fits_notes(const CodeList& list) {
  TaskConfig either = task_of_lists({&list, 1}, ListedAs::code);
  add_other_spellings({&list, 1}, either);
  const std::size_t within = patients_within(either);
  const Majority fits{within, labelled_patients() - within};
  is_listing_clear_ &= fits.is_clear();
  return fits.holds();
}

TaskConfig TaskSurvey::spelled_task(std::span<const CodeList> lists,
                                    std::span<const std::string> earlier_values) {
  const TaskConfig of_codes = task_of_lists(lists, ListedAs::code);
  const TaskConfig of_names = task_of_lists(lists, ListedAs::name);
  if (of_codes.labels == of_names.labels) return of_names;
  // A run that continues a model keeps the spelling of its labels.
  if (!earlier_values.empty()) {
    const auto code = std::ranges::find_first_of(earlier_values, of_codes.labels);
    return code != earlier_values.end() ? of_codes : of_names;
  }
  const Majority has_codes{patients_within(of_codes), patients_within(of_names)};
  is_listing_clear_ &= has_codes.is_clear();
  return has_codes.holds() ? of_codes : of_names;
}

void TaskSurvey::apply_lists(std::span<const CodeList> lists, const std::string& field,
                             std::span<const std::string> earlier_values, bool is_named_field) {
  std::vector<CodeList> own;
  for (const CodeList& list : lists) {
    if (is_named_field && !may_list_field(list, field)) continue;
    const bool is_named = !list.field.empty() && !field.empty() && may_list_field(list, field);
    // A terminology may have finer codes than the notes, and a table may only name a few labels.
    if (is_named || fits_notes(list)) own.push_back(list);
  }
  if (own.empty()) return;
  TaskConfig listed = spelled_task(own, earlier_values);
  // A field with one value has room for fewer labels. A longer list only names those of the notes.
  if (listed.labels.size() >= most_task_values && !often_has_several({})) return;
  listed_ = std::move(listed);
  add_other_spellings(own, listed_);
  for (const auto& [cell, tally] : std::exchange(labels_, {})) labels_[as_listed(cell)].add(tally);
}

std::vector<std::string> TaskSurvey::as_listed(const std::vector<std::string>& cell) const {
  if (cell.empty()) return cell;
  const NoteLabels labels = labels_in(cell, listed_);
  std::vector<std::string> values;
  for (const std::size_t label : labels.known) values.push_back(listed_.labels[label]);
  for (const std::string& value : cell) {
    if (labels.outside > 0 && labels_in({value}, listed_).outside > 0) values.push_back(value);
  }
  return values;
}

bool TaskSurvey::lists_all_labels(const TaskConfig& task) const {
  const auto are_listed = [](const TaskSurvey& survey, const std::vector<std::string>& values) {
    if (survey.listed_.labels.empty() || !survey.is_listing_clear_) return false;
    return std::ranges::all_of(
        values, [&](const auto& value) { return value == no_value || survey.is_listed(value); });
  };
  if (task.fields.empty()) return are_listed(*this, task.labels);
  return std::ranges::all_of(task.fields, [&](const std::string& field) {
    return are_listed(of_field(field), values_of_field(task.labels, field));
  });
}

}  // namespace hippocrypt::task
