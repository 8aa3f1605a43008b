#pragma once
// The noise of a hospital whose patients privacy.patients cuts.

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Returns the hospital's noise multiplier. Noise that was derived from privacy.epsilon assumes
/// add/remove, so it is raised until all steps fit into that epsilon as replace-one. Noise that the
/// file sets is returned as it is. Only a run that an earlier release began passes its `budget`,
/// all of which it may use.
double capped_noise_multiplier(const FederationConfig& config, double budget = 0);

}  // namespace hippocrypt::federation
