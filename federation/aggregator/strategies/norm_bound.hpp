#pragma once
// Norm bounding (Sun et al. 2019, arXiv:1911.07963, section 4): no hospital moves the mean further
// than its share of the bound.

#include <cmath>
#include <numeric>

#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// global + the weighted mean of updates scaled down to an L2 norm of at most `norm_bound`. Errors:
/// unsupported (only a sum is there).
class NormBound : public Strategy {
 public:
  explicit NormBound(const AggregationConfig& config) : bound_{config.norm_bound} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY_VOID(check_each_update(global.size(), contributions));
    const auto total = std::accumulate(contributions.weights.begin(), contributions.weights.end(),
                                       std::uint64_t{0});
    const std::vector<float> origin(global.size());
    std::vector<double> mean(global.size());
    for (std::size_t i = 0; i < contributions.updates.size(); ++i) {
      const auto& update = contributions.updates[i];
      const double norm = std::sqrt(squared_distance(update, origin));
      const double share =
          static_cast<double>(contributions.weights[i]) / static_cast<double>(total);
      const double factor = share * (norm > bound_ ? bound_ / norm : 1.0);
      for (std::size_t k = 0; k < mean.size(); ++k)
        mean[k] += factor * static_cast<double>(update[k]);
    }
    return moved(global, mean);
  }

 private:
  double bound_;  ///< above 0
};

}  // namespace hippocrypt::federation
