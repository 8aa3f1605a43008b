#pragma once
// What the settings of [adapter] mean for LoRA's values.

#include "federation/common/federation_config.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// What travels and is kept; RoLoRA trains one half of it in a round.
model::Trainable trainable_of(AdapterMode mode);

/// Returns the matrices that adapter.targets names. An encoder takes its own names and those of a
/// decoder. Errors: out_of_range.
Result<std::vector<model::LoraTarget>> adapter_targets(const AdapterConfig& config,
                                                       const model::ModelConfig& model_config);

}  // namespace hippocrypt::federation
