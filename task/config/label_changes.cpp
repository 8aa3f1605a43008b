#include "task/config/label_changes.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::task {
namespace {

/// Returns the number of fields for a label of none.
std::size_t field_place(const TaskConfig& task, const std::string& label) {
  const auto field = std::ranges::find(task.fields, label.substr(0, label.find('=')));
  return static_cast<std::size_t>(field - task.fields.begin());
}

std::set<std::string> label_keys(const TaskConfig& task) {
  std::set<std::string> keys;
  for (const std::string& label : task.labels) keys.insert(lower(label));
  return keys;
}

/// Sorts the labels together with their names.
template <class Rank>
void sort_labels(TaskConfig& task, const Rank& rank) {
  std::vector<std::size_t> order(task.labels.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return rank(task.labels[i]); });
  for (std::vector<std::string>* list : {&task.label_names, &task.labels}) {
    if (list->size() != order.size()) continue;
    const std::vector<std::string> before = *list;
    for (std::size_t i = 0; i < order.size(); ++i) (*list)[i] = before[order[i]];
  }
}

}  // namespace

void group_labels_by_field(TaskConfig& task) {
  if (!task.fields.empty())
    sort_labels(task, [&task](const std::string& label) { return field_place(task, label); });
}

std::vector<std::string> add_labels(TaskConfig& task, std::span<const std::string> labels) {
  std::set<std::string> known = label_keys(task);
  std::vector<std::string> added;
  for (const std::string& label : labels) {
    if (!known.insert(lower(label)).second) continue;
    if (!task.label_names.empty())
      task.label_names.push_back(task.fields.empty() ? label : label.substr(label.find('=') + 1));
    task.labels.push_back(label);
    added.push_back(label);
  }
  if (added.empty()) return added;
  sort_labels(task, [&task](const std::string& label) {
    return std::pair{field_place(task, label), is_no_value(label)};
  });
  return added;
}

std::vector<std::string> keep_labels_of_start(const TaskConfig& start, TaskConfig& task) {
  if (task.labels.empty() || task.fields.empty() != start.fields.empty() ||
      !task.label_names.empty())
    return {};
  const std::set<std::string> own = label_keys(task);
  const auto is_own = [&own](const std::string& label) { return own.contains(lower(label)); };
  if (task.fields.empty() && std::ranges::none_of(start.labels, is_own)) return {};
  const std::vector<std::string> found = std::exchange(task.labels, {});
  std::vector<std::string> gained;
  for (std::size_t i = 0; i < start.labels.size(); ++i) {
    const std::string& label = start.labels[i];
    if (!task.fields.empty() && field_place(task, label) == task.fields.size()) continue;
    task.labels.push_back(label);
    if (!start.label_names.empty()) task.label_names.push_back(start.label_names[i]);
    if (!is_own(label) && !is_no_value(label)) gained.push_back(label);
  }
  add_labels(task, found);
  group_labels_by_field(task);
  task.multi_label |= start.multi_label;
  for (const std::string& field : start.multi_label_fields) {
    if (std::ranges::count(task.fields, field) > 0 &&
        std::ranges::count(task.multi_label_fields, field) == 0)
      task.multi_label_fields.push_back(field);
  }
  return gained;
}

}  // namespace hippocrypt::task
