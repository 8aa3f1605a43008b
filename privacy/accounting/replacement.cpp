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

}  // namespace

ReplacementLoss::ReplacementLoss(const SampledStep& step)
    : q_{step.sampling_rate}, sigma_{step.noise_multiplier} {
  HIPPOCRYPT_CHECK(q_ > 0.0 && q_ < 1.0 && sigma_ > 0.0);
}

double ReplacementLoss::log_ratio(double z) const {
  const double u = (2.0 * z - 1.0) / (2.0 * sigma_ * sigma_);
  if (u > 30.0) return std::log(q_) + u + std::log1p((1.0 - q_) / q_ * std::exp(-u));
  const double excess = q_ * std::expm1(u);
  return excess > -0.5 ? std::log1p(excess) : std::log((1.0 - q_) + q_ * std::exp(u));
}

double ReplacementLoss::log_density(double z) const {
  const double t = z / sigma_;
  return log_ratio(-z) - 0.5 * t * t - std::log(sigma_ * std::sqrt(2.0 * std::numbers::pi));
}

double rho_of_replacement(const SampledStep& step, double order) {
  const double q = step.sampling_rate;
  const double sigma = step.noise_multiplier;
  const double unsampled = 2.0 * order / (sigma * sigma);
  if (q == 1.0) return unsampled;
  if (sigma < 0.1) {
    return log_of_sum(std::log1p(-q), std::log(q) + (order - 1.0) * unsampled) / (order - 1.0);
  }
  // The integrand is analytic within pi sigma^2 of the real axis, and peaks below z = 2 order - 1.
  const ReplacementLoss curve{step};
  const double spacing = std::min(sigma, sigma * sigma) / 3.0;
  const double lowest = -1.0 - 12.0 * sigma;
  const auto points = static_cast<std::int64_t>((2.0 * order + 24.0 * sigma) / spacing) + 2;
  double log_excess = -infinity;
  for (std::int64_t i = 0; i < points; ++i) {
    const double z = lowest + static_cast<double>(i) * spacing;
    log_excess =
        log_of_sum(log_excess, curve.log_density(z) + log_moment_excess(curve.loss(z), order));
  }
  return log_of_sum(0.0, log_excess + std::log(spacing)) / (order - 1.0);
}

}  // namespace hippocrypt::privacy
