#pragma once
// Tells the reader of a model card how to use the adapter in llama.cpp and Ollama.

#include "app/records/result/passage_formats.hpp"
#include "model/core/config.hpp"
#include "task/config/exported_prompt.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Returns a space and the flag that ends the context where llama.cpp would begin to compute
/// another model, or else nothing.
std::string llama_context_flag(const model::ModelConfig& config);

// These three continue a whole prompt. `served` has the model's file for llama.cpp, and that flag.
Passage llama_cpp_lines(const std::string& served);
Passage llama_server_prompt_lines(const std::string& served);
Passage ollama_lines();

// These two are for written answers.
Passage llama_server_lines(const task::TaskConfig& task, const task::ExportedPrompt& prompt,
                           const std::string& served, bool is_activated);
Passage ollama_answer_lines(const task::TaskConfig& task);

}  // namespace hippocrypt::app
