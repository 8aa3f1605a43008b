#include "privacy/accounting/replacement.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <numbers>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/infinity.hpp"

namespace hippocrypt::privacy {
namespace {

/// Returns log(e^a + e^b).
double log_of_sum(double a, double b) {
  const double larger = std::max(a, b);
  return std::isinf(larger) ? larger : larger + std::log1p(std::exp(std::min(a, b) - larger));
}

/// Returns log(r^order - 1 - order (r - 1)) for r = e^loss. Its mean under Q is the Renyi moment
/// minus 1, and it is never negative, so nothing cancels in the sum.
double log_moment_excess(double loss, double order) {
  const double power = order * loss;
  if (power > 30.0) {
    return power + std::log1p((order - 1.0) * std::exp(-power) - order * std::exp(loss - power));
  }
  if (std::abs(power) > 1e-4) return std::log(std::expm1(power) - order * std::expm1(loss));
  const double series =
      1.0 + (order + 1.0) * loss / 3.0 + (order * order + order + 1.0) * loss * loss / 12.0;
  return std::log(0.5 * order * (order - 1.0) * loss * loss * series);
}

/// Returns the logarithm of P(z) over the density of N(0, sigma^2). That of Q(z) is its mirror
/// image.
double log_ratio_of_pair(double q, double sigma, double z) {
  const double u = (2.0 * z - 1.0) / (2.0 * sigma * sigma);
  if (u > 30.0) return std::log(q) + u + std::log1p((1.0 - q) / q * std::exp(-u));
  const double excess = q * std::expm1(u);
  return excess > -0.5 ? std::log1p(excess) : std::log((1.0 - q) + q * std::exp(u));
}

}  // namespace

double rho_of_replacement(const SampledStep& step, double order) {
  const double q = step.sampling_rate;
  const double sigma = step.noise_multiplier;
  const double unsampled = 2.0 * order / (sigma * sigma);
  if (q == 1.0) return unsampled;
  if (sigma < 0.1) {
    return log_of_sum(std::log1p(-q), std::log(q) + (order - 1.0) * unsampled) / (order - 1.0);
  }
  // The integrand is analytic within pi sigma^2 of the real axis, and peaks below z = 2 order - 1.
  HIPPOCRYPT_CHECK(q > 0.0 && q < 1.0);
  const double spacing = std::min(sigma, sigma * sigma) / 3.0;
  const double lowest = -1.0 - 12.0 * sigma;
  const auto points = static_cast<std::int64_t>((2.0 * order + 24.0 * sigma) / spacing) + 2;
  double log_excess = -infinity;
  for (std::int64_t i = 0; i < points; ++i) {
    const double z = lowest + static_cast<double>(i) * spacing;
    const double t = z / sigma, of_q = log_ratio_of_pair(q, sigma, -z);
    const double log_density =
        of_q - 0.5 * t * t - std::log(sigma * std::sqrt(2.0 * std::numbers::pi));
    const double loss = log_ratio_of_pair(q, sigma, z) - of_q;
    log_excess = log_of_sum(log_excess, log_density + log_moment_excess(loss, order));
  }
  return log_of_sum(0.0, log_excess + std::log(spacing)) / (order - 1.0);
}

}  // namespace hippocrypt::privacy
