#pragma once
// FedAdagrad, FedAdam and FedYogi (Reddi et al. 2021, arXiv:2003.00295, algorithm 2): the mean
// update is taken for a gradient, and the server's step adapts to each value.

#include <algorithm>
#include <cmath>

#include "federation/aggregator/strategies/saved_state.hpp"
#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// With D the mean update: m = beta1·m + (1 − beta1)·D;
///   adagrad: v += D²; adam: v = beta2·v + (1 − beta2)·D²;
///   yogi: v −= (1 − beta2)·D²·sign(v − D²);
/// global += learning_rate·m / (sqrt(v) + tau). The configured strategy says which of the three it
/// is. As in Flower, m and v start at 0, and Adam corrects the bias of both.
class FedOpt : public Strategy {
 public:
  explicit FedOpt(const AggregationConfig& config) : config_{config} {
    if (config_.strategy == StrategyKind::fedadagrad) config_.beta1 = 0;  // as the paper ran it
  }

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY(const auto mean, mean_update(global.size(), contributions));
    HIPPOCRYPT_TRY(auto first, state_of_size(first_, global.size(), 0.0F));
    HIPPOCRYPT_TRY(auto second, state_of_size(second_, global.size(), 0.0F));
    const double rate = config_.learning_rate * bias_correction(contributions.round);
    std::vector<float> out(global.size());
    for (std::size_t i = 0; i < out.size(); ++i) {
      const double moment =
          config_.beta1 * static_cast<double>(first[i]) + (1 - config_.beta1) * mean[i];
      const double change = mean[i];
      const double spread = second_moment(static_cast<double>(second[i]), change * change);
      first[i] = static_cast<float>(moment);
      second[i] = static_cast<float>(spread);
      out[i] = static_cast<float>(static_cast<double>(global[i]) +
                                  rate * moment / (std::sqrt(std::max(spread, 0.0)) + config_.tau));
    }
    HIPPOCRYPT_TRY_VOID(check_state(second));  // the first is a mean of finite numbers
    first_ = std::move(first);
    second_ = std::move(second);
    return out;
  }

  Bytes save() const override { return encode_state(config_.strategy, {first_, second_}); }

  Status restore(ByteView state) override {
    HIPPOCRYPT_TRY(auto lists, decode_state(config_.strategy, 2, state));
    if (lists[0].size() != lists[1].size()) {
      return Error{Errc::malformed, "the strategy's saved moments have different sizes"};
    }
    first_ = std::move(lists[0]);
    second_ = std::move(lists[1]);
    return {};
  }

 private:
  /// Flower takes the number of the next round for the number of Adam's steps.
  double bias_correction(std::uint32_t round) const {
    if (config_.strategy != StrategyKind::fedadam) return 1;
    const double steps = round + 1.0;
    return std::sqrt(1 - std::pow(config_.beta2, steps)) / (1 - std::pow(config_.beta1, steps));
  }

  double second_moment(double before, double square) const {
    if (config_.strategy == StrategyKind::fedadagrad) return before + square;
    if (config_.strategy == StrategyKind::fedadam) {
      return config_.beta2 * before + (1 - config_.beta2) * square;
    }
    const double sign = before > square ? 1.0 : (before < square ? -1.0 : 0.0);
    return before - (1 - config_.beta2) * square * sign;
  }

  AggregationConfig config_;
  std::vector<float> first_, second_;  ///< empty before the first round
};

}  // namespace hippocrypt::federation
