#include "privacy/accounting/run_bound.hpp"

#include <gtest/gtest.h>

#include <cmath>

#include "privacy/accounting/running_loss.hpp"

namespace hippocrypt::privacy {
namespace {

RunBound short_run() { return {.sampling_rate = 0.2, .training = {{1.5, 22}}}; }

double bound_of(const std::vector<RunBound>& runs) { return bound_epsilon(runs, 1e-5); }

// The figures are those of dp-accounting 0.6.0.
TEST(RunBound, CoversTheCapAndEvaluationsOfOneRunOrSeveral) {
  RunBound scored = short_run(), capped = short_run();
  scored.evaluation_noise = 2;
  scored.evaluations = 2;
  capped.has_cap = true;
  EXPECT_NEAR(bound_of({scored}), 3.5406, 1e-3);
  EXPECT_NEAR(bound_of({capped}), 5.7206, 1e-3);
  EXPECT_NEAR(bound_of({scored, capped}), 7.6942, 1e-3);
  scored.training.clear();
  EXPECT_NEAR(bound_of({scored}), 2.9432, 1e-3);
  EXPECT_EQ(bound_of({}), 0);
}

TEST(RunBound, HoldsWhicheverRunsFindAHospitalAboveTheCap) {
  RunBound run = short_run();
  run.has_cap = true;
  run.capped_epsilon = 3.55;
  for (const std::uint64_t runs : {1U, 2U, 5U}) {
    double worst = 0;
    for (std::uint64_t above = 0; above <= runs; ++above) {
      const std::vector<SampledGaussian> charged{{0.2, 1.5, 22 * (runs - above)},
                                                 {0.2, capped_noise(run), 22 * above, true}};
      worst = std::max(worst, pld_epsilon(charged, 1e-5).value());
    }
    const double bound = bound_of(std::vector<RunBound>(runs, run));
    EXPECT_GE(bound, worst) << runs;
    EXPECT_LT(bound, worst * (runs < 5 ? 1.001 : 1.15)) << runs;
  }
}

TEST(RunBound, HoldsWhereNoNoiseReachesTheTarget) {
  RunBound run = short_run();
  run.has_cap = true;
  run.delta = run.capped_epsilon = 1e-20;
  const SampledGaussian charged{0.2, capped_noise(run), 22, true};
  EXPECT_LE(rdp_epsilon({&charged, 1}, run.delta).epsilon, bound_epsilon({&run, 1}, run.delta));
}

TEST(RunBound, IsInfiniteWithoutNoise) {
  const RunBound exact{.sampling_rate = 0.2, .training = {{0, 3}}, .has_cap = true};
  EXPECT_TRUE(std::isinf(bound_of({exact})));
  EXPECT_TRUE(std::isinf(bound_of({short_run(), exact})));
}

TEST(RunBound, RefusesNumbersThatNoRunHas) {
  for (const auto field : {&RunBound::sampling_rate, &RunBound::delta, &RunBound::overflow_delta,
                           &RunBound::capped_epsilon, &RunBound::evaluation_noise}) {
    for (const double value : {-1.0, std::nan(""), HUGE_VAL}) {
      RunBound run = short_run();
      run.*field = value;
      EXPECT_FALSE(run.is_valid()) << value;
    }
  }
}

TEST(RunBound, SurvivesTheExtremesThatAFileMayHold) {
  for (const double noise : {1e-300, 1e9}) {
    for (const double rate : {1e-300, 1.0}) {
      const RunBound run{rate, {{noise, std::uint64_t{1} << 41}}, 1e-5, 0, true, 0, noise, 1};
      EXPECT_GE(bound_of({run, run}), 0) << noise << ' ' << rate;
    }
  }
}

}  // namespace
}  // namespace hippocrypt::privacy
