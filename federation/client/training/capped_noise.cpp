#include "federation/client/training/capped_noise.hpp"

#include <algorithm>
#include <cmath>

#include "federation/adapter/planned_bound.hpp"

namespace hippocrypt::federation {

double capped_noise_multiplier(const FederationConfig& config, double budget) {
  privacy::RunBound bound = planned_bound(config);
  if (bound.capped_epsilon == 0 || std::isinf(budget)) return config.privacy.noise_multiplier;
  bound.capped_epsilon = std::max(bound.capped_epsilon, budget);
  return std::max(config.privacy.noise_multiplier, privacy::capped_noise(bound));
}

}  // namespace hippocrypt::federation
