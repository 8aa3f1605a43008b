#include "privacy/accounting/replacement.hpp"

#include <array>
#include <cmath>
#include <vector>

#include <gtest/gtest.h>

#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/accounting/running_loss.hpp"

namespace hippocrypt::privacy {
namespace {

// The figures are those of dp-accounting 0.6.0 with NeighboringRelation.REPLACE_ONE.
TEST(Replacement, EpsilonAgreesWithAnotherAccountant) {
  const std::vector<std::pair<std::vector<SampledGaussian>, double>> cases{
      {{{0.05, 0.62, 40, true}}, 8.422367},
      {{{0.016, 1, 300, true}}, 2.501283},
      {{{0.2, 0.8, 100, true}}, 32.533204},
      {{{0.9, 3, 10, true}}, 9.272594},
      {{{0.01, 8, 1000, true}}, 0.263726},
      {{{0.05, 1, 50, false}, {0.05, 1, 30, true}}, 3.646418}};
  for (const auto& [events, expected] : cases) {
    EXPECT_NEAR(pld_epsilon(events, 1e-5).value(), expected, 1e-4);
    EXPECT_GT(rdp_epsilon(events, 1e-5).epsilon, expected);
  }
}

// The figures are the defining integral, computed by mpmath with 30 digits.
TEST(Replacement, RenyiDivergenceAgreesWithItsIntegral) {
  const std::vector<std::array<double, 4>> cases{
      {0.05, 0.62, 2.5, 0.0826604013596}, {0.016, 1, 7.1, 0.0046925910577},
      {0.9, 3, 12, 1.91238696496},        {0.01, 8, 63, 0.000196876931313},
      {0.5, 0.2, 1.1, 9.07682305125},     {0.99, 0.5, 20, 44.5945908851}};
  for (const auto& [q, sigma, order, expected] : cases) {
    EXPECT_NEAR(rho({q, sigma, true}, order), expected, 1e-9 * expected) << q << ' ' << sigma;
  }
}

TEST(Replacement, WithoutSamplingItIsAGaussianOfHalfTheNoise) {
  const std::vector<SampledGaussian> events{{1, 4, 1, true}};
  EXPECT_DOUBLE_EQ(pld_epsilon(events, 1e-5).value(), gaussian_epsilon(2, 1e-5).value());
  EXPECT_DOUBLE_EQ(rho({1, 4, true}, 3), rho({1, 2}, 3));
}

TEST(Replacement, CostsMoreThanRemovalAtTheEndsOfTheRange) {
  for (const double q : {1e-6, 0.3, 0.999999}) {
    for (const double sigma : {0.01, 0.05, 0.1, 1e3, 1e9}) {
      for (const double order : {1.1, 63.0}) {
        const double replaced = rho({q, sigma, true}, order);
        EXPECT_TRUE(std::isfinite(replaced)) << q << ' ' << sigma;
        EXPECT_GE(replaced, rho({q, sigma}, order) * (1 - 1e-9)) << q << ' ' << sigma;
      }
      const auto replaced = pld_epsilon(std::vector<SampledGaussian>{{q, sigma, 2, true}}, 1e-5);
      const auto removed = pld_epsilon(std::vector<SampledGaussian>{{q, sigma, 2}}, 1e-5);
      if (!replaced || !removed) continue;  // then the Renyi figure counts
      EXPECT_GE(*replaced, *removed - 1e-2) << q << ' ' << sigma;
    }
  }
}

TEST(Replacement, AScheduleKeepsItsRelationWhenMultipliersAreMerged) {
  std::vector<SampledGaussian> events;
  events.reserve(80);
  for (int i = 0; i < 80; ++i) events.push_back({0.05, 1 + 1e-9 * i, 1, i < 30});
  EXPECT_NEAR(pld_epsilon(events, 1e-5).value(), 3.646418, 1e-3);
}

}  // namespace
}  // namespace hippocrypt::privacy
