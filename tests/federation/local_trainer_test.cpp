#include "federation/client/training/local_trainer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

#include "federation/aggregator/strategies/updates.hpp"
#include "tests/federation/training_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::federation {
namespace local_trainer_test {

class LocalTrainerTest : public TrainingTest {
 protected:
  LocalTrainerTest() {
    tiny_.config.privacy.noise_multiplier = 0;
    tiny_.config.privacy.sampling_rate = 0.3;
    tiny_.config.training.learning_rate = 0.01;
  }
  /// The values after `steps` steps, and their reports.
  std::vector<float> train(std::uint64_t steps, std::size_t threads = 1) {
    static int run = 0;
    TinySite tiny{tiny_, std::to_string(++run) + ".sqlite", threads};
    auto values = tiny.site->start_values();
    reports_.clear();
    const Status status = take_steps(tiny, {1, 0, steps}, values,
                                     [this](const auto& report) { reports_.push_back(report); });
    EXPECT_TRUE(status) << status.error().detail;
    columns_ = std::move(tiny.oracle.columns);
    return values;
  }

  /// The last training, which gave `found`, went as the one with `expected` and `reports`, but for
  /// rounding.
  void expect_alike(const std::vector<float>& found, const std::vector<float>& expected,
                    const std::vector<StepReport>& reports) const {
    ASSERT_EQ(found.size(), expected.size());
    const double norm = squared_distance(expected, std::vector<float>(expected.size()));
    EXPECT_GT(norm, 0);
    EXPECT_LT(std::sqrt(squared_distance(expected, found) / norm), 1e-3);
    for (std::size_t i = 0; i < reports.size(); ++i) {
      EXPECT_EQ(reports_[i].tokens, reports[i].tokens);
      EXPECT_NEAR(reports_[i].loss, reports[i].loss, 1e-4);
    }
  }

  std::vector<StepReport> reports_;
  std::vector<std::size_t> columns_;  // of every product
};

TEST_F(LocalTrainerTest, AccumulatedPassesAreOneLargeOne) {
  tiny_.config.privacy.sampling_rate = 0.7;
  tiny_.config.encryption.train_tiles = 4;  // 2048 tokens
  const auto one = train(3);
  const auto losses = reports_;
  tiny_.config.encryption.train_tiles = 1;
  tiny_.config.training.accumulate = 5;  // passes of 512 tokens
  expect_alike(train(3), one, losses);
  for (const StepReport& report : reports_) {
    EXPECT_GT(report.tokens, 512U) << "a lot that one pass would hold shows nothing";
  }
}

TEST_F(LocalTrainerTest, WorkDoesNotFollowTheLotWhereSomebodyWatches) {
  tiny_.config.encryption.train_tiles = 4;
  tiny_.config.encryption.oracle = OracleKind::plain_fp32;
  const auto alone = train(3);
  const auto losses = reports_;
  std::sort(columns_.begin(), columns_.end());
  EXPECT_LT(columns_.front(), columns_.back()) << "without a server, work follows the lot";

  tiny_.config.encryption.oracle = OracleKind::encrypted;
  const auto watched = train(3);
  EXPECT_THAT(columns_, ::testing::Each(4 * tiny_.config.encryption.tile_tokens));
  expect_alike(watched, alone, losses);  // dummies must not teach
}

TEST_F(LocalTrainerTest, FollowsTheScheduleOverRounds) {
  tiny_.config.run = {.name = "tiny", .seed = 1, .rounds = 2, .steps_per_round = 4};
  tiny_.config.training.schedule = ScheduleKind::linear;
  tiny_.config.training.warmup_steps = 2;
  tiny_.config.training.final_learning_rate = 0.5;
  TinySite tiny{tiny_, "schedule.sqlite"};
  std::vector<double> rates;
  for (std::uint32_t round = 1; round <= 2; ++round) {
    ASSERT_TRUE(
        train_round(tiny, round, 4, tiny.site->start_values(),
                    [&](const StepReport& report) { rates.push_back(report.learning_rate); }));
  }
  const std::vector<double> expected{0.005, 0.01, 0.01, 0.009, 0.008, 0.007, 0.006, 0.005};
  ASSERT_EQ(rates.size(), expected.size());
  for (std::size_t i = 0; i < rates.size(); ++i) EXPECT_NEAR(rates[i], expected[i], 1e-12) << i;
}

TEST_F(LocalTrainerTest, EveryConfigurationLowersTheLoss) {
  tiny_.config.privacy.sampling_rate = 1;
  tiny_.config.privacy.clip = 1e30;
  tiny_.config.encryption.train_tiles = 8;
  tiny_.config.privacy.expected_lot = 18;
  const auto expect_falling = [this](const char* what) {
    train(8);
    EXPECT_LT(reports_.back().loss, reports_.front().loss - 1e-3) << what;
  };
  expect_falling("adamw");
  tiny_.config.training.loss = LossTokens::completion;
  expect_falling("completion");
  tiny_.config.training.optimizer = OptimizerKind::sgd;
  tiny_.config.training.momentum = 0.9;
  tiny_.config.training.learning_rate = 0.5;
  expect_falling("sgd with momentum");
  tiny_.config.training.backprop = Backprop::top_gradient;
  tiny_.config.adapter.targets = {"o", "down"};
  expect_falling("top gradient");
}

TEST_F(LocalTrainerTest, ThreadsDoNotChangeTheResult) { EXPECT_EQ(train(2, 1), train(2, 3)); }

TEST_F(LocalTrainerTest, ParallelMicroBatchesDoNotChangeTheResult) {
  tiny_.config.privacy.sampling_rate = 0.7;
  tiny_.config.encryption.train_tiles = 4;
  tiny_.config.encryption.oracle = OracleKind::plain_fp32;
  tiny_.config.adapter.mode = AdapterMode::lora;
  const auto alone = train(3);
  const auto reports = reports_;
  ASSERT_GT(reports.front().tokens, 3 * 256U) << "too few micro-batches for three threads";
  for (const std::size_t threads : {2U, 3U}) {
    EXPECT_EQ(train(3, threads), alone);
    EXPECT_EQ(reports_.back().loss, reports.back().loss);
  }
  // With a blind server, the gradients are cut from the tape of the whole micro-batch.
  tiny_.config.encryption.oracle = OracleKind::encrypted;
  EXPECT_EQ(train(3), alone);
}

TEST_F(LocalTrainerTest, StopsBetweenStepsAndKeepsWholeOnes) {
  TinySite tiny{tiny_, "stop.sqlite"};
  std::atomic<bool> stop{false};
  auto values = tiny.site->start_values();
  const Status status = tiny.site->trainer().take_steps(
      {1, 0, 5}, values, stop, [&](const StepReport& report) { stop = report.step == 2; });
  EXPECT_TRUE(fails_with(status, Errc::cancelled));
  EXPECT_EQ(tiny.site->trainer().steps_done(), 2U);
  EXPECT_EQ(values, train(2));
  EXPECT_EQ(tiny.site->engine().status(1).steps, 2U) << "the lots that were drawn";
}

TEST_F(LocalTrainerTest, ARestoredTrainerGoesOnBitForBit) {
  const auto whole = train(5);
  TinySite first{tiny_, "first.sqlite"}, second{tiny_, "second.sqlite"};
  auto values = first.site->start_values();
  ASSERT_TRUE(take_steps(first, {1, 0, 3}, values));
  auto& trainer = second.site->trainer();
  ASSERT_TRUE(trainer.restore(first.site->trainer().optimizer_state(), 3));
  ASSERT_TRUE(trainer.take_steps({1, 3, 2}, values, never_stops, ignore_step));
  EXPECT_EQ(trainer.steps_done(), 5U);
  EXPECT_EQ(values, whole);
  EXPECT_TRUE(fails_with(trainer.restore(model::SgdState{{1.0F}}, 3), Errc::mismatch));
}

TEST_F(LocalTrainerTest, RefusesWhatTheBudgetDoesNotAllow) {
  tiny_.config.privacy.noise_multiplier = 1;
  tiny_.config.privacy.budget = 0.01;
  TinySite tiny{tiny_, "budget.sqlite"};
  auto values = tiny.site->start_values();
  const Status status = take_steps(tiny, {1, 0, 2}, values, [](const StepReport&) { FAIL(); });
  EXPECT_TRUE(fails_with(status, Errc::budget_exhausted));
  EXPECT_EQ(values, tiny.site->start_values());
}

TEST_F(LocalTrainerTest, SaysThatTrainingDiverged) {
  tiny_.config.training.learning_rate = 1e38;
  tiny_.config.training.optimizer = OptimizerKind::sgd;
  TinySite tiny{tiny_, "diverged.sqlite"};
  const auto update = train_round(tiny, 1, 4, tiny.site->start_values());
  EXPECT_TRUE(fails_with(update, Errc::not_finite));
}

}  // namespace local_trainer_test
}  // namespace hippocrypt::federation
