#include "task/config/annotated.hpp"

#include <algorithm>

#include "task/config/assertions.hpp"
#include "task/config/links.hpp"

namespace hippocrypt::task {

std::optional<std::string> annotated_kind(AnnotatedValues annotated, std::string_view kind) {
  if (annotated.empty() || std::ranges::count(annotated, kind) > 0) return std::string{kind};
  if (std::ranges::count(annotated, bare_kind(kind)) == 0) return {};
  return asserted_kind(kind, assertions_of_kind(kind) & assertion_set(annotated));
}

bool is_annotated(AnnotatedValues annotated, const TaskConfig& task, const std::string& value) {
  if (task.labels.empty()) return annotated_kind(annotated, value) == value;
  const auto is_listed = [annotated](std::string_view name) {
    return std::ranges::count(annotated, label_key(name), label_key) > 0;
  };
  return annotated.empty() || is_listed(value) ||
         (!task.fields.empty() && is_listed(value.substr(0, value.find('='))));
}

std::vector<std::string> task_values(const TaskConfig& task) {
  std::vector<std::string> values = task.labels.empty() ? task.kinds : task.labels;
  values.insert(values.end(), task.assertions.begin(), task.assertions.end());
  for (const LinkType& link : link_types(task.links)) values.push_back(link.name);
  return values;
}

std::vector<std::string> unannotated_values(AnnotatedValues annotated, const TaskConfig& task) {
  std::vector<std::string> values = task_values(task);
  std::erase_if(values, [&](const auto& value) { return is_annotated(annotated, task, value); });
  return values;
}

}  // namespace hippocrypt::task
