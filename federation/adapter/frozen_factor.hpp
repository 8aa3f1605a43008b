#pragma once
// Stores LoRA's factor A as the setting adapter.frozen_factor, which has an entry
// "LAYER.MATRIX=BASE64" for each adapted matrix. A row of A is one byte e and then a signed byte n
// for each input, whose value is n / 2^e. Any bytes thus give finite values of at most 128, and the
// same bits on every processor.

#include <optional>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// Rounds the adapter's factor A, which must be finite.
std::vector<std::string> frozen_factor_entries(const model::LoraAdapter& adapter);

/// Returns the rank of config.frozen_factor, if it has exactly the configured matrices.
std::optional<std::uint32_t> frozen_factor_rank(const AdapterConfig& config,
                                                const model::ModelConfig& shape);

/// Replaces the adapter's factor A. Errors: mismatch (other matrices, or another rank).
Status load_frozen_factor(const std::vector<std::string>& entries, model::LoraAdapter& adapter);

}  // namespace hippocrypt::federation
