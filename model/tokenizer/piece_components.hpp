#pragma once
// Reads the components of a tokenizer.json whose model is WordPiece or Unigram.

#include "hippocrypt/result.hpp"
#include "model/files/json.hpp"
#include "model/tokenizer/pieces/piece_settings.hpp"

namespace hippocrypt::model {

/// Reads all settings but the scores. Errors: malformed, limit_exceeded (too many steps),
/// unsupported (a normaliser or pre-tokenizer that it names).
Result<PieceSettings> read_piece_settings(const JsonObject& root, const JsonObject& model);

}  // namespace hippocrypt::model
