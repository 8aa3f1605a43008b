#pragma once
// The components of a tokenizer.json that say how text is treated before and after merging.

#include "hippocrypt/result.hpp"
#include "model/files/json.hpp"
#include "model/tokenizer/tokenizer_parts.hpp"

namespace hippocrypt::model {

/// Sets all of `parts` but its tokens, merges and scores from
/// the file `root`. Refuses whatever would make encode or decode do something else than what they
/// do. Errors: malformed, unsupported (a model, normaliser, pre-tokenizer, decoder or
/// post-processor that it names).
Status read_components(const JsonObject& root, TokenizerParts& parts);

/// Adds an added token of tokenizer.json or tokenizer_config.json to `parts`' special ones or to
/// the others, without its text in `parts.tokens`. Turn markers (is_turn_marker) are special
/// whatever the file says. Errors: malformed, unsupported (a token that must be a whole word).
Status add_token_entry(const JsonObject& token, std::uint64_t id, TokenizerParts& parts);

/// "X is not supported; …" with what is.
Error unsupported_tokenizer(const std::string& source, const std::string& what);

}  // namespace hippocrypt::model
