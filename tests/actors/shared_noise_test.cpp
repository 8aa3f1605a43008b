// Whole simulations with shared noise.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "actors/simulation.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/aggregator/strategies/updates.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"
#include "tests/support/event_line.hpp"
#include "tests/support/tiny_heads.hpp"
#include "tests/testing_program/step_prf.hpp"

namespace hippocrypt::actors::shared_noise_test {

using federation::NoiseMode;
using federation::squared_distance;

struct SharedNoiseRun : testing::Test {
  SharedNoiseRun() {
    config.encryption.oracle = federation::OracleKind::plain_fp32;
    config.run.steps_per_round = 1;
    config.training.optimizer = federation::OptimizerKind::sgd;
    config.training.learning_rate = 0.1;
    config.privacy.noise = NoiseMode::shared;
    config.secagg = {.colluders = 1, .range = 64};
    config.rounds.heartbeat_s = 0.05;
  }

  Result<SimulationResult> run() {
    SimulationOptions options;
    options.config = config;
    options.runs = tiny.folder() / "runs";
    options.random = testing_program::prf_factory(3);
    options.on_event = [this](const Event& event) { said += test_support::event_line(event); };
    return simulate(options);
  }
  /// They were all 0 before the run.
  std::vector<float> values_of(const Result<SimulationResult>& result) const {
    const auto shape = model::open_config(config.model.path.string()).value();
    const auto adapter = model::load_lora_adapter(result->record.adapter, shape).value();
    return federation::gather_values(adapter, model::Trainable::b_only, shape);
  }
  static double squares(const std::vector<float>& values) {
    return squared_distance(values, std::vector<float>(values.size()));
  }
  /// SGD is linear, so with hardly any noise it does not matter who takes the step.
  void expect_the_steps_of_own_noise() {
    config.privacy.noise_multiplier = 0.001;
    config.training.momentum = 0.5;
    const auto shared = values_of(run());
    config.privacy.noise = NoiseMode::own;
    const auto own = values_of(run());
    EXPECT_LT(squared_distance(shared, own), 0.005 * squares(own));
  }

  test_support::TinyFederation tiny{"shared_noise"};
  federation::FederationConfig& config = tiny.config;
  std::string said;
};

TEST_F(SharedNoiseRun, TheAggregatorStepsLoraAsHospitalsWould) { expect_the_steps_of_own_noise(); }

TEST_F(SharedNoiseRun, TheAggregatorStepsAHeadAsHospitalsWould) {
  test_support::use_encoder(tiny);
  config.head.rounds = 4;
  config.head.learning_rate = 1;
  config.run.rounds = 5;
  expect_the_steps_of_own_noise();
}

TEST_F(SharedNoiseRun, AHospitalWithoutBudgetAddsItsNoiseAtNoCharge) {
  config.run.rounds = 1;
  config.privacy.noise_multiplier = 5;
  config.hospitals[1].budget = 1e-3;
  const auto result = run();
  ASSERT_TRUE(result) << to_string(result.error());
  EXPECT_EQ(result->record.hospitals[1].epsilon, 0);
  EXPECT_THAT(said, testing::HasSubstr("sends only its share of the noise"));
  const auto values = values_of(result);
  const double stated = 0.1 * 5 / (3 * config.privacy.expected_lot);
  // Two of the three shares make up the stated variance.
  EXPECT_NEAR(squares(values) / static_cast<double>(values.size()) / (stated * stated), 1.5, 0.2);
  for (const auto& entry : std::filesystem::recursive_directory_iterator{result->run_folder})
    EXPECT_NE(entry.path().extension(), ".share");
}

TEST_F(SharedNoiseRun, EndsWhenMostBudgetsAreExhausted) {
  config.run.rounds = 9;
  config.privacy.collusion_budget = 5;
  const auto result = run();
  EXPECT_THAT(said, testing::HasSubstr("3 of 3 hospitals have no budget left"));
  EXPECT_TRUE(!result || result->record.rounds < 9) << said;
}

TEST_F(SharedNoiseRun, ACapOnPatientsIsRefused) {
  config.privacy.patients = 5;
  EXPECT_FALSE(run());
  EXPECT_THAT(said, testing::HasSubstr("raise privacy.patients"));
}

}  // namespace hippocrypt::actors::shared_noise_test
