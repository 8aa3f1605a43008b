#pragma once
// The keys of config.json that only some families have: windows, multipliers and layers without
// RoPE.

#include "model/core/config.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {

/// Adds a phrase for each part that only some models of the family have, and that we lack. Errors:
/// malformed.
Status list_unsupported_parts(const JsonObject& config, ModelFamily family,
                              std::vector<std::string>& unsupported);

/// Reads them into a literal whose family and sizes are known. Errors: malformed.
Status read_family_keys(const JsonObject& config, ModelLiteral& literal);

/// Adds them to a config.json.
void render_family_keys(const ModelConfig& config, Json& out);

}  // namespace hippocrypt::model
