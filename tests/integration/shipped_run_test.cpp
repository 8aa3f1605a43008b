// The shipped configuration, as the README runs it, with plain and encrypted oracles.

#include <gtest/gtest.h>

#include <cmath>
#include <map>

#include "actors/simulation.hpp"
#include "app/settings/load_config.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/testing_program/step_prf.hpp"

namespace hippocrypt {
namespace {

struct Shipped {
  actors::SimulationResult result;
  std::map<std::string, double> losses;  ///< "hospital round step"
};

Shipped run(std::vector<std::string> overrides) {
  const test_support::TemporaryFolder folder;
  overrides.insert(overrides.begin(), "privacy.ledger=run");
  std::map<std::string, double> losses;
  actors::SimulationOptions options;
  options.config = app::load_config(in_source("configs/three_hospitals.toml"), overrides).value();
  options.runs = folder.path() / "runs";
  options.random = testing_program::prf_factory(options.config.run.seed);
  options.on_event = [&losses](const Event& event) {
    if (const auto* step = std::get_if<events::Step>(&event)) {
      losses[step->hospital + ' ' + std::to_string(step->round) + ' ' +
             std::to_string(step->step)] = step->loss;
    }
  };
  auto result = actors::simulate(options).value();
  return {std::move(result), std::move(losses)};
}

/// Largest relative difference of two runs' training losses, step by step.
double worst_difference(const Shipped& a, const Shipped& b) {
  EXPECT_EQ(a.losses.size(), b.losses.size());
  double worst = 0;
  for (const auto& [key, loss] : a.losses) {
    worst = std::max(worst, std::abs(b.losses.at(key) / loss - 1));
  }
  return worst;
}

TEST(ShippedRunTest, FiftyStepsWithoutNoiseAgreeWhateverTheOracle) {
  const auto with = [](const char* oracle) {
    return run({"privacy.noise_multiplier=0", "privacy.budget=inf", "run.rounds=10",
                "run.steps_per_round=5", std::string{"encryption.oracle="} + oracle,
                // A smaller batch of shorter notes, so that the test fits its time.
                "privacy.sampling_rate=0.01", "privacy.expected_lot=8", "encryption.train_tiles=1",
                "encryption.eval_tiles=1", "encryption.tile_tokens=512",
                "training.max_note_tokens=16", "training.max_patient_tokens=32"});
  };
  const auto encrypted = with("encrypted");
  const double to_int8 = worst_difference(with("plain-int8"), encrypted);
  const double to_fp32 = worst_difference(with("plain-fp32"), encrypted);
  std::printf("worst relative difference over 50 steps: plain-int8 %.5f, plain-fp32 %.5f\n",
              to_int8, to_fp32);
  EXPECT_EQ(encrypted.losses.size(), 150U);
  EXPECT_LE(to_int8, 0.005);
  EXPECT_LE(to_fp32, 0.02);
}

TEST(ShippedRunTest, HeldOutLossFallsAtEveryHospitalWithinTheBudget) {
  const auto done = run({"encryption.oracle=plain-int8"});
  for (const auto& hospital : done.result.record.hospitals) {
    std::printf("%s: %.4f -> %.4f (%.2f %%), epsilon %.3f\n", hospital.name.c_str(),
                hospital.loss_before, hospital.loss_after,
                100 * (hospital.loss_after / hospital.loss_before - 1), hospital.epsilon);
    EXPECT_LE(hospital.loss_after, 0.97 * hospital.loss_before) << hospital.name;
    EXPECT_LE(hospital.epsilon, 8);
  }
}

}  // namespace
}  // namespace hippocrypt
