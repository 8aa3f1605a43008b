#include "task/config/label_fields.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::task {
namespace {

std::string field_name_fault(const TaskConfig& task, const std::string& name) {
  constexpr std::array columns{"patient", "case", "note", "notes", "begin", "end", "tokens"};
  if (is_task_value(name) && name.find('=') == std::string::npos &&
      std::ranges::count(columns, name) == 0 &&
      std::ranges::count(task.fields, label_key(name), label_key) == 1)
    return {};
  return fmt::format(
      "'{}' cannot name a field, because it holds '=' or is already a column of the results; give "
      "the column another name with --label NAME=COLUMN",
      shown(name));
}

}  // namespace

std::vector<LabelField> label_fields(const TaskConfig& task) {
  if (task.fields.empty() && !task.labels.empty())
    return {{"", 0, task.labels.size(), task.multi_label}};
  std::vector<LabelField> fields;
  for (std::size_t end = 0; const std::string& name : task.fields) {
    LabelField field{name, end, 0,
                     task.multi_label || std::ranges::count(task.multi_label_fields, name) > 0};
    const std::string prefix = field.prefix();
    while (end < task.labels.size() && task.labels[end].starts_with(prefix) &&
           task.labels[end] != prefix)
      ++end;
    field.size = end - field.first;
    fields.push_back(std::move(field));
  }
  return fields;
}

TaskConfig task_of_field(const TaskConfig& task, const LabelField& field) {
  if (field.name.empty()) return task;
  const auto labels = field.of(task.labels);
  return {.type = task.type,
          .labels = {labels.begin(), labels.end()},
          .multi_label = field.multi_label,
          .prompt_template = task.prompt_template,
          .fields = {field.name},
          .case_field = task.case_field,
          .names = task.names};
}

bool has_many_codes(const TaskConfig& task, const LabelField& field) {
  // A task from before cases keeps the measure that it had.
  return field.multi_label &&
         field.size > (task.case_field.empty() ? most_task_values : many_labels);
}

std::vector<std::string> values_of_field(std::span<const std::string> labels,
                                         std::string_view name) {
  const std::string prefix = name.empty() ? std::string{} : lower(name) + '=';
  std::vector<std::string> values;
  for (const std::string& label : labels) {
    if (lower(label.substr(0, prefix.size())) == prefix)
      values.push_back(label.substr(prefix.size()));
  }
  return values;
}

std::string field_fault(const TaskConfig& task) {
  for (const std::string& name : task.multi_label_fields) {
    if (std::ranges::count(task.fields, name) == 0)
      return fmt::format("lacks '{}', which task.multi_label_fields names; add it", shown(name));
  }
  if (task.fields.empty()) return {};
  if (task.fields.size() > most_fields)
    return fmt::format("has more than {} fields; list fewer", most_fields);
  const std::vector<LabelField> fields = label_fields(task);
  if (const auto end = fields.back().first + fields.back().size; end < task.labels.size()) {
    return fmt::format(
        "does not fit the label '{}'; write each label as FIELD=VALUE, in the order of the fields",
        shown(task.labels[end]));
  }
  for (const LabelField& field : fields) {
    if (std::string fault = field_name_fault(task, field.name); !fault.empty()) return fault;
    if (field.multi_label ? field.size > 0 : field.size > 1 && field.size <= most_task_values)
      continue;
    return fmt::format("'{0}' has {1} of the labels, but needs 2 to {2}; list each as {0}=VALUE",
                       shown(field.name), field.size, most_task_values);
  }
  return {};
}

}  // namespace hippocrypt::task
