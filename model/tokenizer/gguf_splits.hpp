#pragma once
// A GGUF file has no split expression, only llama.cpp's name for one.

#include "model/tokenizer/tokenizer_parts.hpp"

namespace hippocrypt::model {

/// Sets what the name stands for. Errors: unsupported.
Status set_gguf_split(const std::string& name, TokenizerParts& parts);

/// Returns the name for a byte-level tokenizer. Errors: unsupported.
Result<std::string> gguf_split_name(const TokenizerParts& parts);

}  // namespace hippocrypt::model
