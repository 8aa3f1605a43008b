#pragma once
// The fields of a classification. With task.fields, each label is "FIELD=VALUE", and the labels of
// a field stand together. Without, all labels are one field, which has no name.

#include <span>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

inline constexpr std::size_t most_fields = 64;
/// More labels than this are not printed one by one.
inline constexpr std::size_t many_labels = 50;

/// A field that lists this value learns it from the cases that have none. Tables leave it blank.
inline constexpr std::string_view no_value = "(none)";

inline bool is_no_value(std::string_view label) {
  return label.substr(label.find('=') + 1) == no_value;
}

struct LabelField {
  std::string name = {};
  std::size_t first = 0, size = 0;  ///< its places in task.labels
  bool multi_label = false;

  /// Takes one entry for each of task.labels, or none, and returns those of this field.
  template <class Range>
  auto of(Range&& all) const {
    const std::span entries{all};
    return entries.empty() ? entries : entries.subspan(first, size);
  }
  /// Returns what stands before the value in each of its labels.
  std::string prefix() const { return name.empty() ? name : name + '='; }
  std::string value_of(const std::string& label) const { return label.substr(prefix().size()); }
  /// Returns the column of a table that holds its answer.
  std::string column() const { return name.empty() ? "label" : name; }
};

/// Returns none for a task without labels.
std::vector<LabelField> label_fields(const TaskConfig& task);

/// Returns the task that has only this field.
TaskConfig task_of_field(const TaskConfig& task, const LabelField& field);

/// Returns whether any field may have several values, or none.
inline bool has_multi_label(const TaskConfig& task) {
  return task.multi_label || !task.multi_label_fields.empty();
}

/// A field with one value has at most most_task_values, because they are compared in pairs.
inline std::size_t most_labels(const TaskConfig& task) {
  return task.multi_label || !task.fields.empty() ? most_head_labels : most_task_values;
}

/// Returns whether the model answers several notes together by default.
inline bool has_joint_cases(const TaskConfig& task) {
  return !task.case_field.empty() && task.case_field != "note";
}

/// Returns whether the field has so many codes that they are scored together, by micro F1.
bool has_many_codes(const TaskConfig& task, const LabelField& field);

/// Returns the values that a task's labels give the field. Case does not count in its name.
std::vector<std::string> values_of_field(std::span<const std::string> labels,
                                         std::string_view name);

/// Returns what is wrong with the task's fields, with the remedy, or nothing.
std::string field_fault(const TaskConfig& task);

}  // namespace hippocrypt::task
