#pragma once
// Tells the reader of a model card how to use the adapter.

#include "app/result/passage_formats.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Returns the command, and for a task with answers its exact prompt and the form of an answer.
std::vector<Passage> usage_passages(const task::TaskConfig& task);

}  // namespace hippocrypt::app
