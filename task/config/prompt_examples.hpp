#pragma once
// Defines the few-shot examples of a task. The answer of one is a text, or it has a line for each
// label, or a line "KIND: VALUE" for each fact.

#include <string>
#include <string_view>
#include <vector>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

inline constexpr std::size_t most_examples = 16;
inline constexpr std::string_view example_fact_separator = ": ";

/// Returns the lines of an answer that are not blank, without their outer spaces.
std::vector<std::string> example_lines(std::string_view answer);

/// Returns the place of each label of an answer in task.labels, or its size for an unlisted one.
std::vector<std::size_t> example_labels(const TaskConfig& task, std::string_view answer);

/// Returns what is wrong with the task's examples, or nothing. It quotes none of their texts.
std::string example_fault(const TaskConfig& task);

}  // namespace hippocrypt::task
