#include "privacy/accounting/running_loss.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <random>

#include <gtest/gtest.h>

#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/accounting/infinity.hpp"
#include "privacy/accounting/pld_accountant.hpp"

namespace hippocrypt::privacy {
namespace running_loss_test {

double epsilon_of(std::span<const SampledGaussian> events, double delta) {
  RunningLoss loss;
  for (const SampledGaussian& event : events) loss.add(event);
  return loss.epsilon(delta).value();
}

/// Returns the exact curve of one step that removes a unit.
double exact_delta(const SampledGaussian& step, double epsilon) {
  const double q = step.sampling_rate, sigma = step.noise_multiplier;
  const double threshold = sigma * sigma * std::log1p(std::expm1(epsilon) / q) + 0.5;
  const auto above = [sigma](double z) { return 0.5 * std::erfc(z / sigma / std::numbers::sqrt2); };
  return q * above(threshold - 1) - (std::expm1(epsilon) + q) * above(threshold);
}

TEST(RunningLoss, BoundsTheExactCurveOfOneStepClosely) {
  for (const SampledGaussian step :
       {SampledGaussian{0.064, 0.68, 1}, {0.5, 2.0, 1}, {0.002, 0.8, 1}, {0.999, 1.0, 1}}) {
    for (const double delta : {1e-5, 1e-9}) {
      const double epsilon = epsilon_of({&step, 1}, delta);
      EXPECT_LE(exact_delta(step, epsilon), delta) << step.sampling_rate;
      EXPECT_GT(exact_delta(step, epsilon - 3e-5), delta) << step.sampling_rate;
    }
  }
}

TEST(RunningLoss, BoundsManyStepsThatAreNearlyGaussianClosely) {
  // Leaving a unit out once in 1e12 steps lowers the exact epsilon by about 1e-11.
  const SampledGaussian steps{1 - 1e-12, 30.0, 2500};
  const double exact = gaussian_epsilon(30.0 / 50, 1e-5).value();
  EXPECT_GE(epsilon_of({&steps, 1}, 1e-5), exact - 1e-10);
  EXPECT_LE(epsilon_of({&steps, 1}, 1e-5), exact + 1e-7);
}

TEST(RunningLoss, AgreesWithTheAccountantOnAGrid) {
  std::mt19937_64 random{7};  // NOLINT(bugprone-random-generator-seed): the test is seeded.
  const auto between = [&random](double low, double high) {
    return low * std::pow(high / low, std::generate_canonical<double, 53>(random));
  };
  for (int trial = 0; trial < 12; ++trial) {
    std::vector<SampledGaussian> events{{between(0.01, 0.5), between(0.7, 5.0),
                                         static_cast<std::uint64_t>(between(1, 300)),
                                         trial % 3 == 0}};
    if (trial % 2 == 0) events.push_back({1, between(1.0, 5.0), 1, trial % 4 == 0});
    if (trial % 4 == 1) events.push_back({between(0.05, 0.5), between(0.7, 3.0), 20});
    const double delta = trial % 5 == 0 ? 1e-9 : 1e-5;
    const double on_grid = pld_epsilon(events, delta).value();
    // An account must not exceed the planned bound, which is the one on the grid.
    EXPECT_LE(epsilon_of(events, delta), on_grid + 2e-6) << trial;
    EXPECT_GE(epsilon_of(events, delta), on_grid - 1e-4) << trial;
  }
}

TEST(RunningLoss, GivesFiguresThatDependOnNoEarlierQuestion) {
  RunningLoss asked;
  std::vector<SampledGaussian> events;
  for (int run = 0; run < 40; ++run) {
    const SampledGaussian event{0.05 + 0.002 * run, 1.5 + 0.05 * (run % 7), 30};
    ASSERT_TRUE(asked.epsilon_with({0.3, 0.9, 100}, 50, 1e-7).has_value());
    const double promised = asked.epsilon_with(event, 1, 1e-5).value();
    asked.add(event);
    events.push_back(event);
    EXPECT_EQ(asked.epsilon(1e-5).value(), promised);
  }
  EXPECT_EQ(asked.epsilon(1e-5).value(), epsilon_of(events, 1e-5));
  std::ranges::reverse(events);
  EXPECT_NEAR(asked.epsilon(1e-5).value(), epsilon_of(events, 1e-5), 1e-8);
}

TEST(RunningLoss, AnswersOrRefusesAtItsEdges) {
  EXPECT_EQ(epsilon_of({}, 1e-5), 0);
  for (const double sigma : {0.06, 1.0, 1e9}) {
    for (const double rate : {1e-9, 0.5}) {
      RunningLoss loss;
      const Result<double> epsilon = loss.epsilon_with({rate, sigma, 4096}, 1'000'000, 1e-12);
      EXPECT_TRUE(epsilon ? *epsilon >= 0 : epsilon.error().code == Errc::limit_exceeded);
    }
  }
  RunningLoss loss;
  loss.add({0.1, 1.0, 10});
  EXPECT_EQ(loss.epsilon(1e-13).error().code, Errc::out_of_range);
  EXPECT_EQ(loss.epsilon_with({0.1, 0.01, 1}, 1, 1e-5).error().code, Errc::unsupported);
  EXPECT_EQ(loss.epsilon_with({0.1, 0.0, 1}, 1, 1e-5).value(), infinity);
  EXPECT_EQ(loss.epsilon_with({1.0, 0.0, 1}, 1, 1e-5).value(), infinity);
}

}  // namespace running_loss_test
}  // namespace hippocrypt::privacy
