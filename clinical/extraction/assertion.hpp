#pragma once
// What the models of a request can say about the assertion of a fact.

#include "task/config/assertions.hpp"
#include "task/prediction.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

inline constexpr std::string_view present_assertion = "present", unknown_assertion = "unknown";

/// Returns what a task teaches about facts of this kind, by a head or by the prefixes of its kinds.
/// An empty kind stands for any.
AssertionSet assertions_taught_by(const TaskConfig& task, std::string_view kind = {});

/// Names what request.task and request.assertion_model together teach about any kind.
std::vector<std::string> taught_assertions(const Request& request);

/// Returns every kind that a prediction can have, with all combinations of prefixes.
std::vector<std::string> predicted_kinds(const Request& request);

/// Returns the kind's prefixes as "absent+past". A kind without any is "present" only if absence
/// was taught, and else "unknown".
std::string assertion_text(std::string_view kind, AssertionSet taught);

}  // namespace hippocrypt::task
