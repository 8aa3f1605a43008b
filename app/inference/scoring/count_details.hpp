#pragma once
// The terminology and the second model with which a hospital counts its patients.

#include "app/inference/pipeline/pipeline_models.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

struct CountDetails {
  std::optional<MentionCoder> coder = {};  ///< only a count of codes has one
  std::vector<Notice> warnings = {};       ///< about what the count would include
};

/// Opens the terminology, and checks it and the second model. It reads no notes, so that its errors
/// say nothing about patients. Errors: invalid_config (no terminology, or one that lacks a counted
/// code); those of MentionCoder::open and assertion_model_options.
Result<CountDetails> check_count_details(const federation::FederationConfig& config);

/// Returns local_options() with the second model, if the run counts what that model judges.
ModelOptions counting_options(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
