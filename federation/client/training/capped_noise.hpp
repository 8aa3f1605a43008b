#pragma once
// The noise of a hospital whose patients privacy.patients cuts.

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Returns the hospital's noise multiplier. Noise that was derived from privacy.epsilon assumes
/// add/remove, so it is raised until all steps fit into that epsilon as replace-one. Noise that the
/// file sets is returned as it is.
double capped_noise_multiplier(const FederationConfig& config);

}  // namespace hippocrypt::federation
