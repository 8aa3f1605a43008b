#include "federation/plan/placement.hpp"

#include <gtest/gtest.h>

#include "federation/plan/server_traffic.hpp"

namespace hippocrypt::federation {
namespace {

/// The shape of Llama-3.1-8B on two cores, with a strong server.
class PlacementTest : public testing::Test {
 protected:
  PlacementTest() {
    config.hospitals.resize(3);
    config.privacy.expected_lot = 16;  // Full patients then fill a step.
    config.privacy.patients = 320;
  }
  std::uint32_t choice_at(double megabits) {
    given.line = ServerLine::of_megabits(megabits, 0.002);
    return choose_server_blocks(config, shape, given);
  }
  /// Leaves only the products, with a server that is `factor` times as fast for each token.
  std::uint32_t choice_with_speedup(double factor) {
    config.hospitals.resize(1);
    given.speeds = {.home_weight = 1e-11, .server_weight = 1e-11 / factor};
    given.line = ServerLine::of_megabits(1e9, 0);
    return choose_server_blocks(config, shape, given);
  }
  /// Returns the forecast gain of the server for notes that fill their bounds.
  double gain_on_full_notes() const {
    return time_placement(config, shape, given, 0).run_seconds /
           time_placement(config, shape, given, 32).run_seconds;
  }

  FederationConfig config;
  model::ModelConfig shape =
      model::ModelConfig::create({128256, 4096, 32, 32, 8, 128, 14336, 2048}).value();
  Circumstances given{{1.2e-11, 1e-13, 1.5e-9, 2e-4, 1.2e-2}, {}};
};

TEST_F(PlacementTest, TheServerPaysFromTheBreakEvenOn) {
  EXPECT_EQ(choice_at(100), 0U);
  EXPECT_EQ(choice_at(10'000), 32U);
  const double even = break_even_megabits(config, shape, given).value_or(1);
  EXPECT_EQ(choice_at(0.95 * even), 0U);
  EXPECT_EQ(choice_at(1.05 * even), 32U);
}

TEST_F(PlacementTest, AServerAsWeakAsTheHospitalNeverPays) {
  given.speeds.server_weight = given.speeds.home_weight;
  EXPECT_EQ(choice_at(400'000), 0U);
  EXPECT_FALSE(break_even_megabits(config, shape, given));
}

TEST_F(PlacementTest, AServerInTheSameProcessGetsOnlyWhatItMustWhateverTheTimings) {
  EXPECT_GT(gain_on_full_notes(), 5);
  EXPECT_EQ(choose_server_blocks(config, shape, given), 0U);
  given.least_server_blocks = 20;
  EXPECT_EQ(choose_server_blocks(config, shape, given), 20U);
}

TEST_F(PlacementTest, ANarrowWinStaysLocalAndAWideOneDoesNot) {
  // Half of the server's tokens are padding, so these are wins by 1.1, 1.9 and 2.1.
  EXPECT_EQ(choice_with_speedup(2.2), 0U);
  EXPECT_EQ(choice_with_speedup(3.8), 0U);
  EXPECT_NEAR(gain_on_full_notes(), 3.8, 0.01);
  EXPECT_EQ(choice_with_speedup(4.2), 32U);
}

TEST_F(PlacementTest, PaddingOfStepsUndoesAWideWin) {
  EXPECT_EQ(choice_with_speedup(10), 32U);
  config.encryption.train_tiles *= 4;
  EXPECT_EQ(choice_with_speedup(10), 0U);
}

TEST_F(PlacementTest, PaddingOfShortPatientsUndoesAWideWin) {
  config.head.tokens = config.privacy.patients * config.training.max_patient_tokens;
  EXPECT_EQ(choice_with_speedup(10), 32U);
  config.head.tokens /= 8;
  EXPECT_EQ(choice_with_speedup(10), 0U);
}

TEST_F(PlacementTest, ASlowLineGetsOnlyWhatDoesNotFitAtHome) {
  given.least_server_blocks = 20;
  EXPECT_EQ(choice_at(100), 20U);
  EXPECT_EQ(choice_at(10'000), 32U);
}

TEST_F(PlacementTest, HiddenStatesGoToTheServerBeforeStepsDo) {
  config.adapter.blocks = "last:8";
  config.training.hidden_states = StateKeeping::keep;
  config.privacy.patients = 3200;
  config.privacy.sampling_rate = 0.005;
  EXPECT_EQ(choice_at(5000), 32U);
  config.encryption.train_tiles *= 4;  // Steps are now mostly padding, and the states are not.
  EXPECT_EQ(choice_at(5000), 24U);
}

TEST_F(PlacementTest, WithoutWorkOrOverlapAStepTakesWhatItsBytesTake) {
  config.encryption.tiles_in_flight = 1;
  given = {{}, ServerLine{1e6, 2e6, 0}};
  const Traffic step = server_traffic(config, shape)->step;
  const double seconds = static_cast<double>(step.up) / 1e6 + static_cast<double>(step.down) / 2e6;
  EXPECT_NEAR(time_placement(config, shape, given, 32).step_seconds, seconds, 0.01 * seconds);
}

TEST_F(PlacementTest, ALocalStepTakesTheNotesTokensAndAServersStepItsCapacity) {
  const auto step = [this](double epoch) {
    return TimeModel{config, shape, given.speeds}.of_run({.epoch = epoch, .answers = epoch}).step;
  };
  EXPECT_GT(step(1000), 0);
  EXPECT_DOUBLE_EQ(step(2000), step(1000));
  config.encryption.oracle = OracleKind::plain_int8;
  EXPECT_DOUBLE_EQ(step(2000), 2 * step(1000));
}

TEST_F(PlacementTest, AnActivatedAdapterPassesItsInputsOnceAndItsAnswersInEveryStep) {
  config.encryption.oracle = OracleKind::plain_int8;
  given.speeds.head = 0;
  const NoteTokens notes{.epoch = 8000, .answers = 1000, .prepared = 8000};
  const RunTime plain = TimeModel{config, shape, given.speeds}.of_run(notes);
  config.adapter.invocation_tokens = {"1"};
  const TimeModel model{config, shape, given.speeds};
  EXPECT_EQ(plain.preparation, 0);
  EXPECT_DOUBLE_EQ(model.of_run(notes).preparation, model.forward(0, 32, 8000));
  EXPECT_DOUBLE_EQ(model.of_run(notes).step, plain.step / 8);
}

}  // namespace

}  // namespace hippocrypt::federation
