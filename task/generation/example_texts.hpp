#pragma once
// Writes a task's few-shot examples as a decoder reads them.

#include <string>
#include <vector>

#include "task/answers/exchange.hpp"

namespace hippocrypt::task {

/// Returns an example's answer as it follows a plain prompt.
std::string example_answer_text(const TaskConfig& task, const std::string& answer);

/// Returns the examples as turns of a conversation, with each input in the task's template.
Messages example_turns(const TaskConfig& task);

/// Returns each example as a plain prompt with its answer. The first begins with the instruction.
std::vector<std::string> example_texts(const TaskConfig& task);

}  // namespace hippocrypt::task
