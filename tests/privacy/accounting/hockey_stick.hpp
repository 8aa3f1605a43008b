#pragma once
// The privacy curve of one step of DP-SGD in closed form: what the accountants are tested against.

#include <cmath>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/accounting/rdp_divergence.hpp"

namespace hippocrypt::privacy {

/// Which of two neighbouring data sets is the first argument of the divergence. The two differ, and
/// a worst case over both must be taken after composition and not before it (Lebeda, Regehr,
/// Kamath, Steinke, arXiv:2405.20769).
enum class Direction {
  remove,  ///< (1-q) N(0, sigma^2) + q N(1, sigma^2) against N(0, sigma^2)
  add,     ///< the other way round
};

/// The least delta for which one step is (epsilon, delta)-private in this direction, for every
/// finite epsilon, negative ones too. Needs q in (0, 1] and sigma > 0.
inline double sampled_gaussian_delta(const SampledStep& step, Direction direction, double epsilon) {
  const double q = step.sampling_rate;
  const double sigma = step.noise_multiplier;
  HIPPOCRYPT_CHECK(q > 0.0 && q <= 1.0 && sigma > 0.0 && std::isfinite(epsilon));
  // Sampling moves a point of the Gaussian's own curve: the event { loss > epsilon } is a half line
  // that belongs to another epsilon without sampling.
  if (direction == Direction::remove) {
    const double excess = std::expm1(epsilon) / q;
    if (excess <= -1.0) return -std::expm1(epsilon);
    return q * gaussian_delta(sigma, std::log1p(excess));
  }
  const double weight = q * std::exp(epsilon) - std::expm1(epsilon);  // 1 - e^epsilon (1 - q)
  if (weight <= 0.0) return 0.0;
  return weight * gaussian_delta(sigma, std::log(q) + epsilon - std::log(weight));
}

}  // namespace hippocrypt::privacy
