#pragma once
// Tells the reader of a model card how to use the adapter.

#include "app/records/result/passage_formats.hpp"
#include "model/files/head_adapter.hpp"
#include "task/config/exported_prompt.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

inline constexpr const char* activated_adapter_remark =
    "This adapter is an activated LoRA, which acts only from the tokens that open an answer on. It "
    "must never be merged into the base model, so Ollama cannot run it. Software that ignores "
    "alora_invocation_tokens applies it to the input too, and gives worse answers.";

/// Returns the command and the lines for other software. For a decoder's task, it adds the exact
/// prompt and the form of an answer.
std::vector<Passage> usage_passages(const task::TaskConfig& task,
                                    const model::HeadDescription& head = {},
                                    const std::string& base_model = {}, bool is_activated = false,
                                    bool has_output = false,
                                    const std::optional<task::ExportedPrompt>& prompt = {});

/// Returns the exact prompt of the task generation.
Passage answer_prompt_passage(const task::TaskConfig& task);

}  // namespace hippocrypt::app
