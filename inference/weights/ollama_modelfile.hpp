#pragma once
// Writes the Modelfile with which Ollama asks a merged model as it was trained.

#include <string>

#include "task/sequences/text_codec.hpp"

namespace hippocrypt::app {

/// The codec's task is generation. Errors: those of task::render_prompt.
Result<std::string> ollama_modelfile(const task::TextCodec& codec);

}  // namespace hippocrypt::app
