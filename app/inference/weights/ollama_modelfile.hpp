#pragma once
// Writes the Modelfile with which Ollama asks a merged model as it was trained.

#include <string>

#include "task/sequences/text_codec.hpp"

namespace hippocrypt::app {

/// The codec's task is generation, and `weights` is a path from the Modelfile. Errors: those of
/// task::render_prompt.
Result<std::string> ollama_modelfile(const task::TextCodec& codec, const std::string& weights);

}  // namespace hippocrypt::app
