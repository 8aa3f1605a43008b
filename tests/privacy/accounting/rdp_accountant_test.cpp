#include "privacy/accounting/rdp_accountant.hpp"

#include <cmath>

#include <gtest/gtest.h>
#include <algorithm>

#include "privacy/accounting/infinity.hpp"
#include "tests/privacy/accounting/golden_events.hpp"

namespace hippocrypt::privacy {
namespace rdp_accountant_test {

/// Returns the grid of the dp_accounting library.
static std::vector<double> dp_accounting_orders() {
  std::vector<double> orders = shown_orders();
  orders.insert(orders.end(), {11, 128, 256, 512, 1024});
  std::ranges::sort(orders);
  return orders;
}

TEST(RdpOrders, AreTheGridsOfTheReferences) {
  EXPECT_EQ(shown_orders().size(), 151U);
  EXPECT_EQ(shown_orders().front(), 1.1);
  EXPECT_EQ(shown_orders()[98], 10.9);
  EXPECT_EQ(shown_orders()[99], 12.0);
  EXPECT_EQ(shown_orders().back(), 63.0);
  EXPECT_EQ(dp_accounting_orders().size(), 156U);
  EXPECT_EQ(dp_accounting_orders()[99], 11.0);
  EXPECT_EQ(dp_accounting_orders().back(), 1024.0);
  EXPECT_EQ(default_orders().size(), 156U + 9U + 5U);
  EXPECT_EQ(default_orders().front(), 1.01);
}

TEST(RdpAccountant, AgreesWithEveryRowOfTheGaussianTable) {
  const auto rows = read_golden("rdp_gaussian.csv");
  EXPECT_EQ(rows.size(), 27U);
  for (const GoldenRow& row : rows) {
    const SampledGaussian event = golden_event(row);
    const double delta = number(row, "delta");
    const EpsilonAtOrder shown = rdp_epsilon({&event, 1}, delta);
    EXPECT_NEAR(shown.epsilon, number(row, "eps_rdp"), 1e-9) << row.at("source");
    EXPECT_DOUBLE_EQ(shown.order, number(row, "opt_order")) << row.at("source");
    const EpsilonAtOrder other = rdp_epsilon({&event, 1}, delta, dp_accounting_orders());
    EXPECT_NEAR(other.epsilon, number(row, "eps_rdp_exact_dpacc_grid"), 1e-9) << row.at("source");
    // dp_accounting's own code returns an upper bound.
    EXPECT_LE(other.epsilon, number(row, "eps_rdp_dpacc_code") + 1e-9) << row.at("source");
    // A grid with more orders can only be better, and the tight accountant is below all.
    EXPECT_LE(rdp_epsilon({&event, 1}, delta, default_orders()).epsilon, other.epsilon);
    EXPECT_GT(shown.epsilon, number(row, "eps_pld_fine"));
  }
}

TEST(RdpAccountant, AgreesWithTheTableOfChangingSchedules) {
  const auto rows = read_golden("rdp_hetero.csv");
  for (const GoldenRow& row : rows) {
    const EpsilonAtOrder result = rdp_epsilon(golden_schedule(row), number(row, "delta"));
    EXPECT_NEAR(result.epsilon, number(row, "eps_rdp"), 1e-9) << row.at("source");
    EXPECT_DOUBLE_EQ(result.order, number(row, "opt_order")) << row.at("source");
  }
}

TEST(RdpAccountant, DoesNotDependOnHowStepsAreSplitOrOrdered) {
  const std::vector<SampledGaussian> split{{0.02, 1.0, 100}, {0.016, 1.5, 1}, {0.02, 1.0, 200}};
  const std::vector<SampledGaussian> joined{{0.016, 1.5, 1}, {0.02, 1.0, 300}};
  EXPECT_EQ(rdp_epsilon(split, 1e-5).epsilon, rdp_epsilon(joined, 1e-5).epsilon);
}

TEST(RdpAccountant, SaysZeroWhenNothingWasReleased) {
  EXPECT_EQ(rdp_epsilon({}, 1e-5).epsilon, 0.0);
  const SampledGaussian none{0.0, 1.0, 100};
  EXPECT_EQ(rdp_epsilon({&none, 1}, 1e-5).epsilon, 0.0);
  const SampledGaussian no_steps{0.5, 0.0, 0};
  EXPECT_EQ(rdp_epsilon({&no_steps, 1}, 1e-5).epsilon, 0.0);
}

TEST(RdpAccountant, NeverGoesBelowZero) {
  const SampledGaussian event{0.1, 100.0, 1};
  EXPECT_EQ(rdp_epsilon({&event, 1}, 0.9).epsilon, 0.0);
}

TEST(RdpAccountant, IsInfiniteWithoutNoise) {
  const SampledGaussian event{0.1, 0.0, 1};
  EXPECT_EQ(rdp_epsilon({&event, 1}, 1e-5).epsilon, infinity);
}

TEST(RdpAccountant, SaysWhenTheBestOrderIsAtTheEdgeOfTheGrid) {
  const SampledGaussian much_noise{0.001, 30.0, 1};
  const EpsilonAtOrder at_end = rdp_epsilon({&much_noise, 1}, 1e-5);
  EXPECT_EQ(at_end.order, 63.0);
  EXPECT_TRUE(at_end.at_grid_edge);
  const SampledGaussian little_noise{0.5, 0.2, 1000};
  EXPECT_TRUE(rdp_epsilon({&little_noise, 1}, 1e-5).at_grid_edge);
  const SampledGaussian usual{0.01, 1.0, 300};
  EXPECT_FALSE(rdp_epsilon({&usual, 1}, 1e-5).at_grid_edge);
}

TEST(RdpAccountant, PromisesWhatItWillSayAfterwards) {
  RdpAccountant accountant;
  const SampledGaussian event{0.02, 1.1, 25};
  accountant.add({0.05, 2.0, 40});
  double last = accountant.epsilon(1e-5).epsilon;
  for (int i = 0; i < 20; ++i) {
    const double promised = accountant.epsilon_with(event, 1, 1e-5).epsilon;
    accountant.add(event);
    EXPECT_EQ(accountant.epsilon(1e-5).epsilon, promised);
    EXPECT_GT(promised, last);
    last = promised;
  }
  EXPECT_EQ(accountant.steps(), 40U + 20U * 25U);
}

TEST(RoundsThatFit, IsTheLastCountUnderTheBudget) {
  const std::vector<SampledGaussian> spent{{0.02, 1.0, 100}};
  const SampledGaussian round{0.02, 1.0, 10};
  for (const double budget : {1.5, 2.0, 3.0, 5.0, 8.0, 20.0}) {
    RdpAccountant account;
    for (const SampledGaussian& event : spent) account.add(event);
    const std::uint64_t fit = account.rounds_that_fit(round, 1e-5, budget);
    const auto epsilon_after = [&](std::uint64_t count) {
      const std::vector<SampledGaussian> all{{0.02, 1.0, 100 + 10 * count}};
      return rdp_epsilon(all, 1e-5).epsilon;
    };
    if (fit > 0) {
      EXPECT_LE(epsilon_after(fit), budget);
    }
    EXPECT_GT(epsilon_after(fit + 1), budget);
  }
}

TEST(RoundsThatFit, IsCappedAndCanBeNone) {
  const SampledGaussian round{0.02, 1.0, 10};
  EXPECT_EQ(RdpAccountant{}.rounds_that_fit(round, 1e-5, infinity), max_counted_rounds);
  EXPECT_EQ(RdpAccountant{}.rounds_that_fit({1e-9, 50.0, 1}, 1e-5, 1.0), max_counted_rounds);
  EXPECT_EQ(RdpAccountant{}.rounds_that_fit(round, 1e-5, 1e-3), 0U);
  EXPECT_EQ(RdpAccountant{}.rounds_that_fit({0.02, 0.0, 1}, 1e-5, 100.0), 0U);
}

TEST(RoundsThatFit, MatchesAPublishedFigure) {
  // jax_privacy's doctest gives 155 steps with PLD; RDP must allow fewer.
  const std::uint64_t fit = RdpAccountant{}.rounds_that_fit({0.1, 3.0, 1}, 1e-6, 2.0);
  EXPECT_LT(fit, 155U);
  EXPECT_GT(fit, 120U);
}

TEST(RdpAccountantDeathTest, RefusesWhatHasNoMeaning) {
  const SampledGaussian event{0.1, 1.0, 1};
  EXPECT_DEATH(static_cast<void>(rdp_epsilon({&event, 1}, 0.0)), "delta");
  const std::vector<double> descending{3.0, 2.0};
  EXPECT_DEATH(static_cast<void>(rdp_epsilon({&event, 1}, 0.1, descending)), "is_sorted");
}

}  // namespace rdp_accountant_test
}  // namespace hippocrypt::privacy
