#pragma once
// Changes the list of a task's labels from one run to the next.

#include <span>
#include <string>
#include <vector>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// Puts the labels of each field together, in the order of task.fields, and otherwise keeps their
/// order. A label of no field stays at the end.
void group_labels_by_field(TaskConfig& task);

/// Adds those of `labels` that the task lacks to their fields, and returns them.
std::vector<std::string> add_labels(TaskConfig& task, std::span<const std::string> labels);

/// Gives the task the start's values of each field that both have, in the start's order and before
/// its own. Without fields, both lists must share a value. Returns the labels that it has gained.
std::vector<std::string> keep_labels_of_start(const TaskConfig& start, TaskConfig& task);

}  // namespace hippocrypt::task
