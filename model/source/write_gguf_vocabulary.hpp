#pragma once
// Writes a tokenizer into the metadata of a GGUF file.

#include "model/files/gguf/gguf_writer.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::model {

/// Adds one token for each of the model's `rows`, the special tokens, and any chat template.
/// Readers put `beginning` before each prompt. Errors: unsupported.
Status add_gguf_vocabulary(const ModelText& text, std::size_t rows,
                           std::span<const TokenId> beginning, GgufHeader& header);

}  // namespace hippocrypt::model
