#pragma once
// What a Hugging Face folder says beside its weights, for a model that came from a GGUF file. Used
// by write_model.cpp alone.

#include <string>

#include "hippocrypt/result.hpp"
#include "model/files/gguf/gguf_metadata.hpp"
#include "model/files/json.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::model {

/// The config.json that `config` was made from the model's shape, with what the shape does not
/// know: the full context of a model with a sliding window, and the family that has such windows.
/// Errors: malformed.
Result<Json> with_gguf_facts(Json config, const GgufMetadata& metadata);

/// tokenizer_config.json: the special tokens by name, and the chat template.
Json tokenizer_config_of(const ModelBundle& bundle, std::size_t context);

/// generation_config.json: the tokens that end an answer, and how to choose words where the file
/// or Ollama's `parameters` (an object) say so. Errors: malformed.
Result<Json> generation_config_of(const ModelBundle& bundle, const GgufMetadata& metadata,
                                  const JsonObject& parameters);

}  // namespace hippocrypt::model
