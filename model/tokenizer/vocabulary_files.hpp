#pragma once
// Reads the tokenizers of encoders that were published without a tokenizer.json.

#include <filesystem>

#include "hippocrypt/result.hpp"
#include "model/files/json.hpp"
#include "model/tokenizer/tokenizer_parts.hpp"

namespace hippocrypt::model {

/// Returns a token's text, which files give plainly or in an object. It is empty for other values.
std::string content_of_token(const Json& token);

/// Returns whether `folder` has BERT's vocab.txt, DeBERTa's spm.model, or the vocab.json and
/// merges.txt of RoBERTa, Longformer or DeBERTa. These files do not say how text is divided, so
/// those of other tokenizers do not count. `config` is tokenizer_config.json, here and below.
bool has_vocabulary_files(const std::filesystem::path& folder, const JsonObject& config);

/// Reads those files and the added tokens, with the defaults of transformers: BERT lowercases.
/// Errors: io, malformed, limit_exceeded.
Result<TokenizerParts> read_vocabulary_files(const std::filesystem::path& folder,
                                             const JsonObject& config);

/// Applies do_lower_case and its neighbours, which transformers lets override the other files.
/// Errors: malformed.
Status apply_encoder_options(const JsonObject& config, TokenizerParts& parts);

}  // namespace hippocrypt::model
