#pragma once

#include "federation/client/training/local_plan.hpp"

namespace hippocrypt::app {

/// Returns the tokens that decide the memory of a step.
std::size_t largest_micro_batch(const federation::FederationConfig& config,
                                const model::ModelConfig& shape, const federation::LocalPlan& plan);

}  // namespace hippocrypt::app
