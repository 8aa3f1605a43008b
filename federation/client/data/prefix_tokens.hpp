#pragma once
// Gives forecasts the length of a run's few-shot examples, without reading any note.

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Errors: those of open_model_text and prompt_prefix.
Result<std::size_t> prefix_tokens_of(const FederationConfig& config);

}  // namespace hippocrypt::federation
