#pragma once
// Krum (Blanchard et al. 2017, "Machine Learning with Adversaries", section 4): the one update that
// is closest to its neighbours.

#include <algorithm>
#include <numeric>
#include <string>

#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// Hospitals that a round needs for krum to withstand `faulty` of them: 2·faulty + 3.
constexpr std::size_t krum_minimum(std::size_t faulty) { return 2 * faulty + 3; }

/// global + the update whose n − faulty − 2 nearest others are nearest in sum of squared distances;
/// of equals the one named first in the configuration. Every hospital counts once. Costs n²·d.
/// Errors: unsupported (only a sum is there), out_of_range (fewer than 2·faulty + 3 contributors:
/// the guarantee would be gone).
class Krum : public Strategy {
 public:
  explicit Krum(const AggregationConfig& config) : faulty_{config.faulty} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY_VOID(check_each_update(global.size(), contributions));
    const std::size_t n = contributions.updates.size();
    if (n < krum_minimum(faulty_)) {
      return Error{Errc::out_of_range, "krum needs " + std::to_string(krum_minimum(faulty_)) +
                                           " contributors to withstand " + std::to_string(faulty_) +
                                           ", but this round has " + std::to_string(n) +
                                           "; raise federation.quorum to the number that krum "
                                           "needs, or lower aggregation.faulty"};
    }
    const auto score = scores(contributions.updates, n - faulty_ - 2);
    const auto best = std::min_element(score.begin(), score.end()) - score.begin();
    const auto& chosen = contributions.updates[static_cast<std::size_t>(best)];
    return moved(global, std::vector<double>(chosen.begin(), chosen.end()));
  }

 private:
  /// Of every update, the sum of squared distances to its `neighbours` nearest others.
  static std::vector<double> scores(const std::vector<std::vector<float>>& updates,
                                    std::size_t neighbours) {
    const std::size_t n = updates.size();
    std::vector<std::vector<double>> distances(n);
    for (std::size_t i = 0; i < n; ++i) {
      for (std::size_t j = i + 1; j < n; ++j) {
        const double distance = squared_distance(updates[i], updates[j]);
        distances[i].push_back(distance);
        distances[j].push_back(distance);
      }
    }
    std::vector<double> out;
    for (auto& row : distances) {
      std::sort(row.begin(), row.end());
      out.push_back(
          std::accumulate(row.begin(), row.begin() + static_cast<std::ptrdiff_t>(neighbours), 0.0));
    }
    return out;
  }

  std::size_t faulty_;
};

}  // namespace hippocrypt::federation
