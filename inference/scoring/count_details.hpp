#pragma once
// The terminology and the second model with which a hospital counts its patients.

#include "federation/common/federation_config.hpp"
#include "inference/pipeline/mention_details.hpp"

namespace hippocrypt::app {

/// Returns warnings about what the count would include. It reads no notes, so that its errors say
/// nothing about patients. Errors: invalid_config (no terminology, or one that lacks a counted
/// code); those of MentionCoder::open and assertion_model_options.
Result<std::vector<Notice>> check_count_details(const federation::FederationConfig& config);

/// Opens nothing for a run that counts no patients. Errors: the same.
Result<MentionDetails> open_count_details(const federation::FederationConfig& config,
                                          const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
