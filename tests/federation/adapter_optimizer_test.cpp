#include "federation/optimizer/adapter_optimizer.hpp"

#include <gtest/gtest.h>

#include <limits>

#include "tests/federation/training_fixture.hpp"

namespace hippocrypt::federation {
namespace {

class AdapterOptimizerTest : public TrainingTest {
 protected:
  using Values = std::vector<float>;

  AdapterOptimizerTest() {
    training_.schedule = ScheduleKind::constant;
    training_.warmup_steps = 0;
    training_.learning_rate = 0.5;
    training_.weight_decay = 0.1;
    training_.momentum = 0.9;
  }

  Result<AdapterOptimizer> create(OptimizerKind kind) {
    training_.optimizer = kind;
    return AdapterOptimizer::create(tiny_.config, site_.site->model().adapter, 1);
  }
  Values all(float value) const { return Values(site_.site->start_values().size(), value); }
  void steps(AdapterOptimizer& optimizer, Values& values, std::uint64_t from, std::uint64_t end) {
    for (std::uint64_t step = from; step < end; ++step) {
      Values gradient = all(0.5F);
      gradient[0] = static_cast<float>(step + 1);
      gradient[1] = -gradient[0];
      optimizer.step(step, gradient, values);
    }
  }

  TinySite site_{tiny_, "optimizer.sqlite"};
  TrainingConfig& training_ = tiny_.config.training;
};

TEST_F(AdapterOptimizerTest, ARestoredOneGoesOnBitForBit) {
  for (const auto kind : {OptimizerKind::adamw, OptimizerKind::sgd}) {
    auto whole = create(kind).value(), first = create(kind).value(), second = create(kind).value();
    Values values = all(1), resumed = all(1);
    steps(whole, values, 0, 6);
    steps(first, resumed, 0, 3);
    ASSERT_TRUE(second.restore(first.state(), 2));
    EXPECT_EQ(second.gradient_size(3), values.size());
    steps(second, resumed, 3, 6);
    EXPECT_EQ(values, resumed) << to_string(kind);
  }
}

TEST_F(AdapterOptimizerTest, TheConfigurationSetsItsNumbers) {
  auto sgd = create(OptimizerKind::sgd).value();
  Values values = all(1);
  sgd.step(0, all(1), values);  // (1 − 0.5·0.1)·1 − 0.5·1
  EXPECT_FLOAT_EQ(values[0], 0.45F);
  sgd.step(1, all(1), values);  // velocity 0.9 + 1
  EXPECT_FLOAT_EQ(values[0], 0.45F * 0.95F - 0.95F);
  training_.momentum = 1.0;
  EXPECT_EQ(create(OptimizerKind::sgd).error().code, Errc::out_of_range);
  training_.beta1 = 1.0;
  EXPECT_EQ(create(OptimizerKind::adamw).error().code, Errc::out_of_range);
  training_.beta1 = 0.9;
  training_.epsilon = -1;
  EXPECT_EQ(create(OptimizerKind::adamw).error().code, Errc::out_of_range);
}

TEST_F(AdapterOptimizerTest, AStateOfAnotherKindOrSizeIsRefused) {
  const auto code = [this](OptimizerKind kind, OptimizerState state) {
    return create(kind).value().restore(std::move(state), 0).error().code;
  };
  EXPECT_EQ(code(OptimizerKind::adamw, model::SgdState{all(1)}), Errc::mismatch);
  EXPECT_EQ(code(OptimizerKind::sgd, model::AdamWState{1, all(1), all(1)}), Errc::mismatch);
  EXPECT_EQ(code(OptimizerKind::sgd, model::SgdState{{1}}), Errc::mismatch);
  EXPECT_EQ(code(OptimizerKind::adamw, model::AdamWState{1, {1}, {1}}), Errc::mismatch);
  EXPECT_EQ(code(OptimizerKind::adamw, model::AdamWState{1, all(1), {1}}), Errc::mismatch);
  const float nan = std::numeric_limits<float>::quiet_NaN();
  EXPECT_EQ(code(OptimizerKind::sgd, model::SgdState{all(nan)}), Errc::not_finite);
}

}  // namespace
}  // namespace hippocrypt::federation
