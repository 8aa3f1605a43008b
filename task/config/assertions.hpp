#pragma once
// What a note can say about a mention besides that it holds. A fact carries its assertions as the
// prefixes of its kind, as "absent_past_diagnosis" does.

#include <span>

#include "base/kind_prefixes.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::task {

using hippocrypt::AssertionSet;

/// Passes over names that are no assertions.
AssertionSet assertion_set(std::span<const std::string> names);
std::vector<std::string> names_of_assertions(AssertionSet assertions);

/// Returns whether task.assertions names each assertion at most once and nothing else, and the
/// kinds beside it have no prefixes.
bool has_valid_assertions(const TaskConfig& task);

AssertionSet assertions_of_kind(std::string_view kind);
/// Returns the kind without its prefixes.
std::string_view bare_kind(std::string_view kind);
/// Returns the kind with these prefixes in place of its own.
std::string asserted_kind(std::string_view kind, AssertionSet assertions);

/// Returns whether the task asks for facts of this kind. With task.assertions, a listed kind stands
/// for itself with any prefixes. A task without kinds asks for all.
bool has_kind(const TaskConfig& task, std::string_view kind);

}  // namespace hippocrypt::task
