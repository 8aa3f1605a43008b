// FedProx in a hospital's trainer, over the tiny model without noise.

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

#include "tests/federation/training_fixture.hpp"

namespace hippocrypt::federation {
namespace local_rounds_test {

constexpr std::uint32_t steps = 3;

class LocalRoundsTest : public TrainingTest {
 protected:
  LocalRoundsTest() {
    tiny_.config.privacy.noise_multiplier = 0;
    tiny_.config.privacy.sampling_rate = 0.3;
    tiny_.config.training.optimizer = OptimizerKind::sgd;
    tiny_.config.training.learning_rate = 0.5;
    tiny_.config.run.steps_per_round = steps;
  }

  std::unique_ptr<TinySite> site(StrategyKind strategy, double proximal = 0.01) {
    tiny_.config.aggregation.strategy = strategy;
    tiny_.config.aggregation.proximal = proximal;
    return std::make_unique<TinySite>(tiny_, std::to_string(++sites_) + ".sqlite");
  }
  static std::vector<float> start(const TinySite& tiny) { return tiny.site->start_values(); }
  std::vector<float> round(TinySite& tiny, std::uint32_t number, const std::vector<float>& global) {
    return train_round(tiny, number, steps, global).value();
  }
  static double norm(const std::vector<float>& values) {
    double sum = 0;
    for (const float value : values) sum += double{value} * double{value};
    return std::sqrt(sum);
  }

  int sites_ = 0;
};

TEST_F(LocalRoundsTest, FedProxWithoutAPullIsFedAvgBitForBit) {
  for (const auto optimizer : {OptimizerKind::sgd, OptimizerKind::adamw}) {
    tiny_.config.training.optimizer = optimizer;
    const auto plain = site(StrategyKind::fedavg);
    const auto prox = site(StrategyKind::fedprox, 0.0);
    auto global = start(*plain);
    for (std::uint32_t number = 1; number <= 2; ++number) {
      const auto update = round(*plain, number, global);
      EXPECT_EQ(round(*prox, number, global), update);
      global = plus_update(global, update);
    }
  }
}

TEST_F(LocalRoundsTest, AStrongPullKeepsTheHospitalNearTheGlobalAdapter) {
  for (const auto mode : {AdapterMode::ffa, AdapterMode::rolora, AdapterMode::fed_sb}) {
    tiny_.config.adapter.mode = mode;
    const auto plain = site(StrategyKind::fedavg);
    const auto prox = site(StrategyKind::fedprox, 1.0);
    auto global = start(*plain);
    for (std::uint32_t number = 1; number <= 2; ++number) {  // RoLoRA trains A in the second
      const auto far = round(*plain, number, global);
      const auto near = round(*prox, number, global);
      EXPECT_LT(norm(near), 0.9 * norm(far)) << to_string(mode) << number;
      EXPECT_GT(norm(near), 0.0);
      global = plus_update(global, far);
    }
  }
}

TEST_F(LocalRoundsTest, RefusesAStartOfAnotherLength) {
  const auto tiny = site(StrategyKind::fedavg);
  const auto refused = train_round(*tiny, 1, steps, {1, 2});
  EXPECT_EQ(refused.error().code, Errc::mismatch);
  EXPECT_EQ(tiny->site->trainer().steps_done(), 0U);
}

}  // namespace local_rounds_test
}  // namespace hippocrypt::federation
