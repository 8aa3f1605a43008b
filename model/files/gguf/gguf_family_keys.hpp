#pragma once
// The metadata of a GGUF file that only some families have: multipliers, YaRN and LongRoPE.

#include "model/core/config.hpp"
#include "model/files/gguf/gguf_writer.hpp"

namespace hippocrypt::model {

/// Reads them into a literal whose family, sizes and kind of RoPE scaling are known. Returns the
/// names of the scales that it has taken, without the architecture. Errors: malformed.
Result<std::vector<std::string_view>> read_gguf_family_keys(const GgufMetadata& metadata,
                                                            ModelLiteral& literal);

void add_gguf_family_keys(const ModelLiteral& literal, GgufHeader& header);

}  // namespace hippocrypt::model
