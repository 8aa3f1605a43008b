#pragma once
// Tells the reader of a model card how to use the adapter in llama.cpp and Ollama.

#include "app/records/result/passage_formats.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

// These three continue a whole prompt. `served` names the file of the model that llama.cpp loads.
Passage llama_cpp_lines(const char* served);
Passage llama_server_prompt_lines();
Passage ollama_lines();

// These two are for written answers.
Passage llama_server_lines(const task::TaskConfig& task, const char* served);
Passage ollama_answer_lines(const task::TaskConfig& task);

}  // namespace hippocrypt::app
