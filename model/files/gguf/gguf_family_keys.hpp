#pragma once
// The metadata of a GGUF file that only some families have: multipliers, YaRN and LongRoPE.

#include "model/core/config.hpp"
#include "model/files/gguf/gguf_writer.hpp"

namespace hippocrypt::model {

/// Tells the files of Granite 4.0 from those of earlier Granites.
inline constexpr std::string_view gguf_shared_width = "expert_shared_feed_forward_length";

/// Reads them into a literal whose family, sizes and kind of RoPE scaling are known. Returns the
/// names of the scales that it has taken, without the architecture. Errors: malformed.
Result<std::vector<std::string_view>> read_gguf_family_keys(const GgufMetadata& metadata,
                                                            ModelLiteral& literal);

void add_gguf_family_keys(const ModelLiteral& literal, GgufHeader& header);

}  // namespace hippocrypt::model
