#pragma once
// Runs the steps of a tokenizer's normaliser.

#include "hippocrypt/result.hpp"
#include "model/tokenizer/pieces/piece_settings.hpp"
#include "model/tokenizer/pieces/traced_text.hpp"

namespace hippocrypt::model {

/// Normalises `text`, which begins at byte `offset` of the original. Errors: limit_exceeded (it
/// grows to more than 8 characters a byte, or 2^26 in all), malformed (a character map).
Result<TracedText> normalize_text(std::span<const NormalizerStep> steps, std::string_view text,
                                  std::size_t offset);

}  // namespace hippocrypt::model
