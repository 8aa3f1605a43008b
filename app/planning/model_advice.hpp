#pragma once
// Which kind of model suits a task: an encoder with a head, or a decoder that writes its answers.
// `quoted_share` is the share of the notes' facts whose values stand in their notes.

#include <string>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

inline constexpr const char* suggested_encoder = "sentence-transformers/all-MiniLM-L6-v2";
inline constexpr const char* suggested_decoder = "HuggingFaceTB/SmolLM2-135M-Instruct";

/// Refuses an encoder for what only a decoder can learn. Errors: unsupported.
Status check_model_for_task(const std::string& model, const task::TaskConfig& task,
                            double quoted_share = 1);

/// Returns lines that say how an encoder is trained, or what one would gain over the decoder. It
/// returns an empty text where only a decoder will do.
std::string model_advice(const federation::FederationConfig& config, double quoted_share = 1);

}  // namespace hippocrypt::app
