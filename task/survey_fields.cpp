// The part of TaskSurvey for named fields, each of which is surveyed like a task of its own.

#include <fmt/ranges.h>

#include <algorithm>

#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "task/config/task_type.hpp"
#include "task/example.hpp"
#include "task/notes/case_value.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {
namespace {

/// Returns the task whose labels are the field's values.
TaskConfig task_of_values(const TaskConfig& task, const std::string& field) {
  return {
      .type = classification_type().name,
      .labels = values_of_field(task.labels, field),
      .multi_label = task.multi_label || std::ranges::count(task.multi_label_fields, field) > 0};
}

/// Replaces each field's task_of_values by what `change` makes of it.
Status change_fields(
    TaskConfig& task,
    const std::function<Status(const std::string& field, TaskConfig& own)>& change) {
  const TaskConfig before = task;
  const auto is_of_field = [&before](const std::string& label) {
    return std::ranges::any_of(before.fields, [&](const auto& field) {
      return !values_of_field({&label, 1}, field).empty();
    });
  };
  std::erase_if(task.labels, is_of_field);  // Loading the file names any that remain.
  for (const std::string& field : before.fields) {
    TaskConfig own = task_of_values(before, field);
    if (const Status changed = change(field, own); !changed) {
      return changed.error().with_detail(
          fmt::format("in the field '{}', {}", shown(field), changed.error().detail));
    }
    for (const std::string& value : own.labels)
      task.labels.push_back(fmt::format("{}={}", field, value));
    std::erase(task.multi_label_fields, field);
    if (own.multi_label && !task.multi_label) task.multi_label_fields.push_back(field);
  }
  return {};
}

void add_field_warning(const std::string& field, const std::string& warning, std::string& all) {
  if (!warning.empty())
    all += fmt::format("{}in the field '{}', {}", all.empty() ? "" : "; ", shown(field), warning);
}

}  // namespace

TaskSurvey TaskSurvey::of_field(const std::string& name) const {
  TaskSurvey own;
  own.notes_ = notes_;
  for (const auto& [cell, tally] : labels_) {
    const notes::CaseValue value = notes::value_of_field(cell, name);
    if (!value.is_known()) continue;
    if (!value.values().empty()) own.labelled_notes_ += tally.notes;
    own.labels_[value.values()].add(tally);
  }
  own.apply_lists(lists_, name, values_of_field(earlier_labels_, name), true);
  return own;
}

bool TaskSurvey::often_has_several(const TaskConfig& task) const {
  // A few patients with two tumours do not make the site a list of codes.
  return 5 * with_several(task).notes > labelled_notes_;
}

Status TaskSurvey::list_fields(TaskConfig& task) const {
  return change_fields(task, [this](const std::string& field, TaskConfig& own) {
    const TaskSurvey survey = of_field(field);
    const bool has_lists = own.multi_label || survey.often_has_several(own);
    Status listed = survey.list_labels(own, true);
    own.multi_label = has_lists;
    return listed;
  });
}

Result<std::string> TaskSurvey::leave_out_rare_of_fields(TaskConfig& task,
                                                         const TaskConfig& given) const {
  std::string warnings;
  HIPPOCRYPT_TRY_VOID(change_fields(task, [&](const std::string& field, TaskConfig& own) -> Status {
    HIPPOCRYPT_TRY(const auto warning,
                   of_field(field).leave_out_rare_values(own, task_of_values(given, field)));
    add_field_warning(field, warning, warnings);
    return {};
  }));
  return warnings;
}

TaskSummary TaskSurvey::field_summary(const TaskConfig& task) const {
  TextTable table{
      {{"field"}, {"a case has"}, {"notes", Align::right}, {"unknown", Align::right}, {"values"}}};
  std::string remarks, warnings;
  for (const std::string& field : task.fields) {
    const TaskSurvey survey = of_field(field);
    TaskConfig own = task_of_values(task, field);
    const bool learns_none = std::erase(own.labels, no_value) > 0;
    std::size_t known = 0, outside = 0;
    for (const auto& [cell, tally] : survey.labels_) {
      const NoteLabels labels = labels_in(cell, own);
      known += labels.is_usable || (learns_none && cell.empty()) ? tally.notes : 0;
      outside += labels.outside * tally.notes;
    }
    table.add_row(
        {shown(field), own.multi_label ? "several" : "one", std::to_string(known),
         std::to_string(notes_ - known),
         shown(fmt::format("{}: {}", own.labels.size(), fmt::join(own.labels, "; ")), 60)});
    if (outside > 0)
      remarks += fmt::format("{} times, {} has a value outside its list, which is left out.\n",
                             outside, shown(field));
    if (const std::size_t several = survey.with_several(own).notes;
        several > 0 && !own.multi_label) {
      remarks += fmt::format(
          "In {} notes, {} has several values and so is unknown; list it in "
          "task.multi_label_fields to learn them all.\n",
          several, shown(field));
    }
    add_field_warning(field, survey.value_summary(own).warning, warnings);
  }
  return {fmt::format("task: classification of fields\n{}{}", table.str(), remarks), warnings};
}

}  // namespace hippocrypt::task
