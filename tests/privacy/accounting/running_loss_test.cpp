#include "privacy/accounting/running_loss.hpp"

#include <algorithm>
#include <cmath>

#include <gtest/gtest.h>

#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/accounting/infinity.hpp"
#include "tests/privacy/accounting/hockey_stick.hpp"

namespace hippocrypt::privacy {
namespace running_loss_test {

double epsilon_of(std::span<const SampledGaussian> events, double delta) {
  RunningLoss loss;
  for (const SampledGaussian& event : events) loss.add(event);
  return loss.epsilon(delta).value();
}

/// Returns the exact curve of one step that removes a unit.
double exact_delta(const SampledGaussian& step, double epsilon) {
  return sampled_gaussian_delta(step.step(), Direction::remove, epsilon);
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

// Release 0.6.0 gave these bounds by another method: it convolved the losses on a grid.
TEST(RunningLoss, AgreesWithAConvolutionOnAGrid) {
  const std::tuple<std::vector<SampledGaussian>, double, double> cases[] = {
      {{{0.02, 0.9, 150, true}, {1, 2.5, 1, true}}, 1e-9, 6.501030349},
      {{{0.3, 3, 40}, {0.1, 0.8, 20}}, 1e-5, 6.344176010},
      {{{0.05, 0.7, 3}, {1, 1.2, 1}}, 1e-5, 4.384915746},
      {{{0.45, 4, 280, true}}, 1e-5, 22.252152767},
      {{{0.012, 1.5, 1}, {1, 4.5, 1, true}}, 1e-5, 1.748367173},
      {{{0.1, 1.1, 60}, {0.4, 2, 20}}, 1e-9, 9.686284181}};
  for (const auto& [events, delta, on_grid] : cases) {
    EXPECT_LE(epsilon_of(events, delta), on_grid + 2e-6) << on_grid;
    EXPECT_GE(epsilon_of(events, delta), on_grid - 1e-4) << on_grid;
  }
}

TEST(RunningLoss, NeverExceedsThePlannedBoundAsItGrows) {
  for (const SampledGaussian planned : {SampledGaussian{0.01, 0.3426, 2}, {0.1, 1.3, 40, true}}) {
    const double bound = pld_epsilon({&planned, 1}, 1e-5).value();
    RunningLoss account;
    for (std::uint64_t step = 0; step < planned.steps; ++step) {
      account.add({planned.sampling_rate, planned.noise_multiplier, 1, planned.replaces});
      EXPECT_LE(account.epsilon(1e-5).value(), bound);
    }
    EXPECT_EQ(account.epsilon(1e-5).value(), bound);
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
