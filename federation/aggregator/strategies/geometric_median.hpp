#pragma once
// The geometric median of the updates by smoothed Weiszfeld steps (Pillutla, Kakade and Harchaoui
// 2022, "Robust Aggregation for Federated Learning", arXiv:1912.13445, algorithm 2).

#include <algorithm>
#include <cmath>
#include <numeric>

#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// Weiszfeld stops when a step moves the point by less than this share of the updates' largest
/// distance from it, or after so many steps; the point is then within a rounding of the optimum for
/// well-spread updates, and always inside their convex hull.
inline constexpr double weiszfeld_tolerance = 1e-6;
inline constexpr int weiszfeld_steps = 200;
/// Distances below this share of the largest one are taken for it, so that a point on an update
/// does not stay there for the division by zero.
inline constexpr double weiszfeld_smoothing = 1e-6;

/// global + the point with the least sum of distances to the updates. Every hospital counts once.
/// Errors: unsupported (only a sum is there).
class GeometricMedian : public Strategy {
 public:
  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY_VOID(check_each_update(global.size(), contributions));
    const auto& updates = contributions.updates;
    std::vector<double> weights(updates.size(), 1.0);
    std::vector<double> point = weighted_mean(updates, weights);
    for (int step = 0; step < weiszfeld_steps; ++step) {
      std::vector<double> distances;
      distances.reserve(updates.size());
      for (const auto& update : updates)
        distances.push_back(std::sqrt(squared_distance(point, update)));
      const double largest = *std::max_element(distances.begin(), distances.end());
      if (largest == 0) break;  // all are the same
      for (std::size_t i = 0; i < weights.size(); ++i) {
        weights[i] = 1.0 / std::max(distances[i], weiszfeld_smoothing * largest);
      }
      auto next = weighted_mean(updates, weights);
      const double step_length = std::sqrt(squared_distance(next, point));
      point = std::move(next);
      if (step_length < weiszfeld_tolerance * largest) break;
    }
    return moved(global, point);
  }

 private:
  static std::vector<double> weighted_mean(const std::vector<std::vector<float>>& updates,
                                           const std::vector<double>& weights) {
    const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
    std::vector<double> mean(updates.front().size());
    for (std::size_t i = 0; i < updates.size(); ++i) {
      const double share = weights[i] / total;
      for (std::size_t k = 0; k < mean.size(); ++k) {
        mean[k] += share * static_cast<double>(updates[i][k]);
      }
    }
    return mean;
  }
};

}  // namespace hippocrypt::federation
