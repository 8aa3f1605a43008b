#pragma once
// config.json of a Hugging Face model folder, in the keys of published checkpoints (rope_theta,
// rope_scaling, torch_dtype) and of newer ones (rope_parameters, dtype).

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"
#include "model/files/hf_model.hpp"

namespace hippocrypt::model {

/// What we take from a config.json.
struct HfConfig {
  /// Meaningful only when `unsupported` is empty; not yet checked by ModelConfig.
  ModelLiteral literal;
  bool is_known = false;  ///< a decoder's model_type; of others nothing but that is worth saying
  SpecialTokenIds tokens;
  /// What this model needs that we do not have, one phrase each; empty when there is nothing.
  std::vector<std::string> unsupported;
  /// The embeddings are tied, although text_config says that they are not.
  bool has_conflicting_ties = false;
};

/// Reads the text of a config.json; `source` names it in errors. Absent keys take the values that
/// transformers gives them in that family. Errors: malformed,
/// limit_exceeded (JSON too deep). What is well formed but unsupported is listed in the result, so
/// that a caller can report everything at once; only quantised weights of an otherwise supported
/// model are an error (unsupported). Of a model with images, the text part is read.
Result<HfConfig> parse_hf_config(std::string_view text, const std::string& source);

/// All of eos_token_id in the text of a config.json or generation_config.json. Errors: malformed,
/// limit_exceeded.
Result<std::vector<std::uint64_t>> parse_end_tokens(std::string_view text,
                                                    const std::string& source);

/// The config.json of the model's family, with weights of type `dtype`. There must be no rope
/// divisors (rope_without_divisors).
std::string render_hf_config(const ModelConfig& config, const SpecialTokenIds& tokens,
                             TensorDtype dtype);

}  // namespace hippocrypt::model
