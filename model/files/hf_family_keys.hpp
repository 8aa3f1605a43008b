#pragma once
// The keys of config.json that only some families have: windows, multipliers and layers without
// RoPE.

#include "model/core/config.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {

/// Reads them into a literal whose family and sizes are known. Errors: malformed.
Status read_family_keys(const JsonObject& config, ModelLiteral& literal);

/// Adds them to a config.json.
void render_family_keys(const ModelConfig& config, Json& out);

}  // namespace hippocrypt::model
