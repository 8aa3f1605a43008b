#pragma once
// What keeps a hospital's local steps from drifting towards its own optimum: FedProx's pull to the
// global adapter (Li et al. 2020, arXiv:1812.06127, equation 2). It changes gradients that have
// their noise already, so it is post-processing and costs no privacy.

#include <span>
#include <utility>
#include <vector>

#include "federation/common/round_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// Not thread-safe. With another strategy, or with mu = 0, it changes nothing, bit for bit.
class DriftCorrection {
 public:
  explicit DriftCorrection(const AggregationConfig& config)
      : proximal_{config.strategy == StrategyKind::fedprox ? config.proximal : 0} {}

  /// Whether a round should call set_anchor() with the values that it trains, as correct() sees
  /// them at its start.
  bool wants_anchor() const { return proximal_ > 0; }
  void set_anchor(std::vector<float> values) { anchor_ = std::move(values); }

  /// Changes one step's gradient at `values`, unless the anchor is empty.
  void correct(std::span<const float> values, std::span<float> gradient) const {
    if (anchor_.empty()) return;
    HIPPOCRYPT_CHECK(anchor_.size() == gradient.size() && values.size() == gradient.size());
    for (std::size_t i = 0; i < gradient.size(); ++i) {
      gradient[i] += static_cast<float>(
          proximal_ * (static_cast<double>(values[i]) - static_cast<double>(anchor_[i])));
    }
  }

 private:
  double proximal_;
  std::vector<float> anchor_;
};

}  // namespace hippocrypt::federation
