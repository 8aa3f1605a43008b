#include "task/config/assertions.hpp"

#include <algorithm>

namespace hippocrypt::task {

AssertionSet assertion_set(std::span<const std::string> names) {
  AssertionSet assertions = 0;
  for (std::size_t i = 0; i < assertion_names.size(); ++i) {
    if (std::ranges::count(names, assertion_names[i]) > 0) assertions |= 1U << i;
  }
  return assertions;
}

std::vector<std::string> names_of_assertions(AssertionSet assertions) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < assertion_names.size(); ++i) {
    if ((assertions >> i & 1U) != 0) names.emplace_back(assertion_names[i]);
  }
  return names;
}

bool has_valid_assertions(const TaskConfig& task) {
  return names_of_assertions(assertion_set(task.assertions)).size() == task.assertions.size() &&
         (task.assertions.empty() || std::ranges::none_of(task.kinds, assertions_of_kind));
}

AssertionSet assertions_of_kind(std::string_view kind) { return take_prefixes(kind); }

std::string_view bare_kind(std::string_view kind) {
  take_prefixes(kind);
  return kind;
}

std::string asserted_kind(std::string_view kind, AssertionSet assertions) {
  return print_prefixes(assertions).append(bare_kind(kind));
}

bool has_kind(const TaskConfig& task, std::string_view kind) {
  const auto lists = [&](std::string_view one) { return std::ranges::count(task.kinds, one) > 0; };
  return task.kinds.empty() || lists(kind) || (!task.assertions.empty() && lists(bare_kind(kind)));
}

}  // namespace hippocrypt::task
