#pragma once
// Reads single rows of a decoder's output head, to tell whether it has learned to write a token.

#include <cstdint>
#include <span>
#include <string>

namespace hippocrypt::model {

/// Returns whether the token's row is zero, or within `tolerance` times its length of the row of
/// one of `others`. Tokens that pretraining never saw end up so, and no adapter of the layers can
/// then make the model prefer one of them. Returns false if the weights cannot be read.
bool is_untrained_token(const std::string& spec, std::uint32_t token,
                        std::span<const std::uint32_t> others, double tolerance);

}  // namespace hippocrypt::model
