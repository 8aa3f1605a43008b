// The constants of the mechanism against the reference table, clipping, and the faults of the
// published code: each is written down here as it was, and must be found by the check that ours
// passes.

#include "privacy/dp_forward/matrix_gaussian.hpp"

#include <cmath>
#include <limits>
#include <vector>

#include <gtest/gtest.h>

#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/accounting/infinity.hpp"
#include "tests/privacy/golden.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::privacy {
namespace {

MatrixGaussianParams params_for(double epsilon, double delta, double clip, std::size_t tokens,
                                std::size_t features) {
  return {clip, gaussian_noise_multiplier({epsilon, delta}).value(), features, tokens};
}

double normal_below(double x) { return 0.5 * std::erfc(-x / std::sqrt(2.0)); }

/// The delta at `epsilon` of telling two matrices at `distance` apart under noise of
/// `standard_deviation`: Balle and Wang's left side, written anew.
double delta_of_pair(double standard_deviation, double distance, double epsilon) {
  const double half = distance / (2.0 * standard_deviation);
  const double shift = epsilon * standard_deviation / distance;
  const double second = normal_below(-half - shift);
  return normal_below(half - shift) - (second > 0 ? std::exp(epsilon + std::log(second)) : 0.0);
}

/// Whether noise of `standard_deviation` keeps every pair of matrices of norm `clip` (epsilon,
/// delta)-close: the worst pair is a matrix and its negative.
bool protects_any_pair(double standard_deviation, double clip, double epsilon, double delta) {
  return delta_of_pair(standard_deviation, 2.0 * clip, epsilon) <= delta * (1.0 + 1e-9);
}

TEST(MatrixGaussian, AgreesWithTheReferenceTable) {
  const auto rows = read_golden("dp_forward.csv");
  ASSERT_EQ(rows.size(), 5U);
  for (const GoldenRow& row : rows) {
    const double epsilon = number(row, "eps");
    const double delta = number(row, "delta");
    const double sigma = number(row, "sigma_if_sensitivity_2C(C=1;any pair of sequences)");
    const auto small = params_for(epsilon, delta, 1.0, 64, 768);
    EXPECT_NEAR(small.standard_deviation() / sigma, 1.0, 1e-11) << epsilon;
    EXPECT_EQ(small.sensitivity(), 2.0);
    EXPECT_NEAR(small.noise_norm(), number(row, "expected_noise_F_norm(2C;n=64;d=768)"), 0.0501);
    EXPECT_NEAR(params_for(epsilon, delta, 1.0, 64, 16).noise_norm(),
                number(row, "expected_noise_F_norm(2C;n=64;d=16)"), 0.0501);
    EXPECT_NEAR(params_for(epsilon, delta, 1.0, 256, 2048).noise_norm(),
                number(row, "expected_noise_F_norm(2C;n=256;d=2048)"), 0.0501);
    EXPECT_NEAR(small.signal_to_noise() * small.noise_norm(), 1.0, 1e-12);
  }
}

TEST(MatrixGaussian, CatchesSensitivityCInsteadOf2C) {
  const auto rows = read_golden("dp_forward.csv");
  for (const GoldenRow& row : rows) {
    const double epsilon = number(row, "eps");
    const double delta = number(row, "delta");
    const double theirs = number(row, "sigma_if_sensitivity_C(C=1;as in public code)");
    const double ours = params_for(epsilon, delta, 1.0, 64, 16).standard_deviation();
    EXPECT_TRUE(protects_any_pair(ours, 1.0, epsilon, delta)) << epsilon;
    EXPECT_FALSE(protects_any_pair(theirs, 1.0, epsilon, delta)) << epsilon;
  }
  // What the published code states as epsilon 8 is 19.1.
  EXPECT_NEAR(gaussian_epsilon(0.600229072199 / 2.0, 1e-5).value(), 19.121, 5e-4);
}

TEST(MatrixGaussian, CatchesNoiseThatIgnoresTheClip) {
  for (const double clip : {0.25, 1.0, 40.0}) {
    const auto params = params_for(8, 1e-5, clip, 64, 16);
    EXPECT_TRUE(protects_any_pair(params.standard_deviation(), clip, 8, 1e-5)) << clip;
    EXPECT_NEAR(params.standard_deviation() / clip, 1.2004581444, 1e-10);
  }
  const double ignores_clip = 1.2004581444;  // the published noise factor is right for C = 1 only
  EXPECT_FALSE(protects_any_pair(ignores_clip, 40.0, 8, 1e-5));
}

/// Sigma for sensitivity 1 by a bisection over [0, 1e5] that looks for the largest v with
/// Phi(sqrt(eps v)) - e^eps Phi(-sqrt(eps (v + 2))) <= delta (the branch delta >= delta0). The
/// curve rises; the published code narrows the wrong side.
double sigma_by_bisection(double epsilon, double delta, bool published) {
  double low = 0;
  double high = 1e5;
  for (int i = 0; i < 100; ++i) {
    const double v = 0.5 * (low + high);
    const bool below = normal_below(std::sqrt(epsilon * v)) -
                           std::exp(epsilon) * normal_below(-std::sqrt(epsilon * (v + 2.0))) <=
                       delta;
    (below == published ? high : low) = v;
  }
  const double alpha = std::sqrt(1.0 + low / 2.0) - std::sqrt(low / 2.0);
  return alpha / std::sqrt(2.0 * epsilon);
}

TEST(MatrixGaussian, CatchesTheWrongBisectionBranch) {
  // delta is above delta0 = Phi(0) - e^eps Phi(-sqrt(2 eps)) in both.
  const double first = params_for(0.1, 0.3, 0.5, 8, 4).standard_deviation();  // sensitivity 1
  EXPECT_NEAR(first, 1.1625791329701, 1e-11);
  EXPECT_NEAR(params_for(1, 0.5, 0.5, 8, 4).standard_deviation(), 0.507065031476331, 1e-12);
  EXPECT_NEAR(sigma_by_bisection(0.1, 0.3, false), first, 1e-9);
  const double published = sigma_by_bisection(0.1, 0.3, true);
  EXPECT_NEAR(published, 0.0050, 5e-5);
  EXPECT_TRUE(protects_any_pair(first, 0.5, 0.1, 0.3));
  EXPECT_FALSE(protects_any_pair(published, 0.5, 0.1, 0.3));
}

TEST(MatrixGaussian, RefusesConstantsThatAreNone) {
  const MatrixGaussianParams good{1.0, 0.5, 4, 8};
  EXPECT_TRUE(good.check());
  const auto refused = [&](auto&& change, const char* named) {
    MatrixGaussianParams params = good;
    change(params);
    EXPECT_TRUE(fails_with(params.check(), Errc::out_of_range, {named})) << named;
  };
  constexpr double nan = std::numeric_limits<double>::quiet_NaN();
  for (const double bad : {0.0, -1.0, 1e31, nan, infinity}) {
    refused([&](auto& p) { p.clip = bad; }, "clip");
    refused([&](auto& p) { p.noise_multiplier = bad; }, "noise multiplier");
  }
  refused([](auto& p) { p.features = 0; }, "features");
  refused([](auto& p) { p.tokens = 0; }, "tokens");
}

double norm_of(const std::vector<double>& values) {
  double sum = 0;
  for (const double value : values) sum += value * value;
  return std::sqrt(sum);
}

TEST(ClipFrobenius, BoundsTheNormOfTheWholeMatrix) {
  std::vector<double> values{3, 0, 4, 0, 0, 12};  // norm 13
  clip_frobenius({values.data(), 2, 3, 3}, 6.5);
  EXPECT_LE(norm_of(values), 6.5);
  EXPECT_NEAR(norm_of(values), 6.5, 1e-9);
  EXPECT_NEAR(values[5] / values[0], 4.0, 1e-12);
  const std::vector<double> before = values;
  clip_frobenius({values.data(), 2, 3, 3}, 7.0);
  EXPECT_EQ(values, before);
}

TEST(ClipFrobenius, HoldsForExtremeMatrices) {
  std::vector<double> huge(6, 1e300);
  clip_frobenius({huge.data(), 2, 3, 3}, 1.0);
  EXPECT_NEAR(norm_of(huge), 1.0, 1e-9);
  std::vector<double> tiny(6, 1e-300);
  clip_frobenius({tiny.data(), 2, 3, 3}, 1.0);
  EXPECT_EQ(tiny[0], 1e-300);
  std::vector<double> zero(6, 0.0);
  clip_frobenius({zero.data(), 2, 3, 3}, 1.0);
  EXPECT_EQ(norm_of(zero), 0.0);
  for (const double bad : {std::numeric_limits<double>::quiet_NaN(), infinity}) {
    std::vector<double> broken{1, 2, bad, 4, 5, 6};
    clip_frobenius({broken.data(), 2, 3, 3}, 1.0);
    EXPECT_EQ(broken, std::vector<double>(6, 0.0));
  }
}

TEST(AddMatrixNoise, PadsEverySequenceToTheSameShape) {
  const MatrixGaussianParams params{1.0, 1.0, 3, 5};
  for (const std::size_t length :
       {std::size_t{0}, std::size_t{1}, std::size_t{4}, std::size_t{5}}) {
    test_support::SeededRandom random{7};
    Matrix clean{3, length};
    for (float& value : clean.values()) value = 0.25F;
    Matrix out{3, 5};
    add_matrix_noise(params, clean.view(), random, out.view());
    for (const float value : out.values()) EXPECT_NE(value, 0.0F);
  }
}

TEST(AddMatrixNoise, ApproachesTheClippedMatrixAsTheNoiseVanishes) {
  const MatrixGaussianParams params{2.0, 1e-6, 2, 4};
  test_support::SeededRandom random{7};
  Matrix clean{2, 2};
  clean(0, 0) = 3.0F;
  clean(1, 1) = 4.0F;
  Matrix out{2, 4};
  add_matrix_noise(params, clean.view(), random, out.view());
  EXPECT_NEAR(out(0, 0), 1.2F, 1e-4F);
  EXPECT_NEAR(out(1, 1), 1.6F, 1e-4F);
  EXPECT_NEAR(out(0, 3), 0.0F, 1e-4F);
}

}  // namespace
}  // namespace hippocrypt::privacy
