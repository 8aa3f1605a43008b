#pragma once
// Tells the reader of a model card how to use the adapter.

#include "model/files/head_adapter.hpp"
#include "records/result/passage_formats.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Returns the command and the lines for other software. For a decoder's task, it adds the exact
/// prompt and the form of an answer.
std::vector<Passage> usage_passages(const task::TaskConfig& task,
                                    const model::HeadDescription& head = {},
                                    const std::string& base_model = {});

/// Returns the exact prompt of the task generation.
Passage answer_prompt_passage(const task::TaskConfig& task);

}  // namespace hippocrypt::app
