#pragma once
// FedAvg (McMahan et al., arXiv:1602.05629, algorithm 1) with fixed, public weights: a weight that
// follows the private number of patients would give that number away.

#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// global + the mean of the updates.
class FedAvg : public Strategy {
 public:
  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY(const auto mean, mean_update(global.size(), contributions));
    return moved(global, mean);
  }
};

}  // namespace hippocrypt::federation
