#pragma once
// With shared noise, a round opens one noisy sum of gradients, and the aggregator takes the step
// that a hospital with all of the patients would take.

#include <memory>

#include "federation/aggregator/strategies/strategy.hpp"
#include "federation/common/federation_config.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// `adapter` gives the shapes. Errors: those of AdapterOptimizer::create and of [secagg].
Result<std::unique_ptr<Strategy>> summed_gradient_strategy(const FederationConfig& config,
                                                           model::LoraAdapter adapter);

}  // namespace hippocrypt::federation
