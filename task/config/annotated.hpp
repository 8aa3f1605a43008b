#pragma once
// What a hospital's notes are annotated for. The reading option `annotated` lists these kinds,
// assertions or labels, and an empty list stands for all. The others are neither taught nor scored.

#include <optional>
#include <span>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

using AnnotatedValues = std::span<const std::string>;

/// Returns the kind without the assertions that are not annotated, or nothing if it is not
/// annotated itself.
std::optional<std::string> annotated_kind(AnnotatedValues annotated, std::string_view kind);

/// Takes a kind, an assertion or a label of the task.
bool is_annotated(AnnotatedValues annotated, const TaskConfig& task, const std::string& value);

/// Returns the task's kinds or labels, then its assertions, and then the names of its links.
std::vector<std::string> task_values(const TaskConfig& task);

/// Returns those of task_values() that are not annotated.
std::vector<std::string> unannotated_values(AnnotatedValues annotated, const TaskConfig& task);

}  // namespace hippocrypt::task
