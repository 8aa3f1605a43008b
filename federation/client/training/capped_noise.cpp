#include "federation/client/training/capped_noise.hpp"

#include <algorithm>

#include "federation/adapter/planned_bound.hpp"

namespace hippocrypt::federation {

double capped_noise_multiplier(const FederationConfig& config) {
  const privacy::RunBound bound = planned_bound(config);
  if (bound.capped_epsilon == 0) return config.privacy.noise_multiplier;
  return std::max(config.privacy.noise_multiplier, privacy::capped_noise(bound));
}

}  // namespace hippocrypt::federation
