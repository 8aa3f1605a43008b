#pragma once
// FedAvgM (Hsu, Qi and Brown 2019, arXiv:1909.06335, section 3): momentum at the server.

#include "federation/aggregator/strategies/saved_state.hpp"
#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {

/// velocity = momentum·velocity + mean update; global += learning_rate·velocity. A momentum of 0
/// with a learning rate of 1 is FedAvg.
class FedAvgM : public Strategy {
 public:
  explicit FedAvgM(const AggregationConfig& config) : config_{config} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY(const auto mean, mean_update(global.size(), contributions));
    HIPPOCRYPT_TRY(auto velocity, state_of_size(velocity_, global.size(), 0.0F));
    std::vector<float> out(global.size());
    for (std::size_t i = 0; i < out.size(); ++i) {
      velocity[i] =
          static_cast<float>(config_.momentum * static_cast<double>(velocity[i]) + mean[i]);
      out[i] = static_cast<float>(static_cast<double>(global[i]) +
                                  config_.learning_rate * static_cast<double>(velocity[i]));
    }
    HIPPOCRYPT_TRY_VOID(check_state(velocity));
    velocity_ = std::move(velocity);
    return out;
  }

  Bytes save() const override { return encode_state(StrategyKind::fedavgm, {velocity_}); }

  Status restore(ByteView state) override {
    HIPPOCRYPT_TRY(auto lists, decode_state(StrategyKind::fedavgm, 1, state));
    velocity_ = std::move(lists[0]);
    return {};
  }

 private:
  AggregationConfig config_;
  std::vector<float> velocity_;  ///< empty before the first round
};

}  // namespace hippocrypt::federation
