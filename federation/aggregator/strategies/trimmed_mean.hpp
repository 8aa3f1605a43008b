#pragma once
// Coordinate-wise median and trimmed mean (Yin et al. 2018, arXiv:1803.01498, definitions 1 and 2).

#include <algorithm>

#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// global + the mean of each value without the `cut` largest and the `cut` smallest.
inline Result<std::vector<float>> without_extremes(std::span<const float> global,
                                                   const Contributions& contributions,
                                                   std::size_t cut) {
  HIPPOCRYPT_TRY_VOID(check_each_update(global.size(), contributions));
  const auto& updates = contributions.updates;
  HIPPOCRYPT_CHECK(2 * cut < updates.size());
  std::vector<float> column(updates.size());
  std::vector<double> mean(global.size());
  for (std::size_t k = 0; k < mean.size(); ++k) {
    for (std::size_t i = 0; i < updates.size(); ++i) column[i] = updates[i][k];
    std::sort(column.begin(), column.end());
    for (std::size_t i = cut; i < column.size() - cut; ++i) {
      mean[k] += static_cast<double>(column[i]);
    }
    mean[k] /= static_cast<double>(column.size() - 2 * cut);
  }
  return moved(global, mean);
}

/// Of every value, the mean of what is left when the floor(trim·n) largest and as many of the
/// smallest of the n hospitals are cut off. Every hospital counts once, whatever its weight.
/// Errors: unsupported (only a sum is there).
class TrimmedMean : public Strategy {
 public:
  explicit TrimmedMean(const AggregationConfig& config) : trim_{config.trim} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    // A trim that is not quite the fraction it was written as, like 0.1 of 10, still cuts one.
    const double share = trim_ * static_cast<double>(contributions.updates.size());
    return without_extremes(global, contributions, static_cast<std::size_t>(share + 1e-9));
  }

 private:
  double trim_;  ///< from 0, below 0.5
};

/// Of every value, the median over hospitals; of an even number of them, the mean of the two in the
/// middle. Every hospital counts once. Errors: unsupported (only a sum is there).
class Median : public Strategy {
 public:
  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    const std::size_t count = contributions.updates.size();
    return without_extremes(global, contributions, count == 0 ? 0 : (count - 1) / 2);
  }
};

}  // namespace hippocrypt::federation
