#pragma once
// Tells the reader of a model card how to use the adapter.

#include "app/result/passage_formats.hpp"
#include "model/files/head_adapter.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Returns the command, and for a task with answers its exact prompt and the form of an answer.
/// For a head, it returns the lines for PEFT and transformers instead.
std::vector<Passage> usage_passages(const task::TaskConfig& task,
                                    const model::HeadDescription& head = {});

}  // namespace hippocrypt::app
