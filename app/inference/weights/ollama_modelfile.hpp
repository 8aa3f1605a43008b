#pragma once
// Writes the Modelfile with which Ollama asks a merged model as it was trained.

#include <string>

#include "app/inference/weights/merged_gguf.hpp"

namespace hippocrypt::app {

/// The merge has a prompt, and `weights` is a path from the Modelfile. Errors: the tokenizer's.
Result<std::string> ollama_modelfile(const DecoderMerge& merge, const std::string& weights);

}  // namespace hippocrypt::app
