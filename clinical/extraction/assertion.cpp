#include "clinical/extraction/assertion.hpp"

#include <fmt/ranges.h>

#include <set>

namespace hippocrypt::task {
namespace {

AssertionSet assertions_of_second_model(const Request& request) {
  return request.assertion_model ? assertion_set(request.assertion_model->task().assertions) : 0;
}

}  // namespace

AssertionSet assertions_taught_by(const TaskConfig& task, std::string_view kind) {
  AssertionSet taught = assertion_set(task.assertions);
  const std::string_view bare = bare_kind(kind);
  for (const std::string& listed : task.kinds) {
    if (bare.empty() || bare_kind(listed) == bare) taught |= assertions_of_kind(listed);
  }
  return taught;
}

std::vector<std::string> taught_assertions(const Request& request) {
  return names_of_assertions(assertions_taught_by(request.task) |
                             assertions_of_second_model(request));
}

std::vector<std::string> predicted_kinds(const Request& request) {
  const AssertionSet open =
      assertion_set(request.task.assertions) | assertions_of_second_model(request);
  std::vector<std::string> kinds;
  std::set<std::string> seen;
  for (AssertionSet chosen = 0; chosen <= open; ++chosen) {
    if ((chosen & ~open) != 0) continue;
    for (const std::string& listed : request.task.kinds) {
      std::string kind = asserted_kind(listed, (assertions_of_kind(listed) & ~open) | chosen);
      if (seen.insert(kind).second) kinds.push_back(std::move(kind));
    }
  }
  return kinds;
}

std::string assertion_text(std::string_view kind, AssertionSet taught) {
  static_assert(assertion_names.front() == "absent");
  const std::vector<std::string> names = names_of_assertions(assertions_of_kind(kind));
  if (!names.empty()) return fmt::format("{}", fmt::join(names, "+"));
  return std::string{(taught & 1U) != 0 ? present_assertion : unknown_assertion};
}

}  // namespace hippocrypt::task
