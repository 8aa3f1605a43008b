#pragma once
// The privacy loss L of one step, as its moment function M(s) = E[e^(sL)] on a line s = theta + it.
// The moment function of many steps is the product of theirs.
//
// With r as in rdp_divergence.hpp and phi the density of N(0, sigma^2), a step has
//     L(z) = a log r(z) - b log r(-z),   M(s) = integral of phi(z) r(z)^a e^(s L(z)) dz,
// where (a, b) is (1, 0) for a removal, (0, 1) for an addition and (1, 1) for a replacement.
//
// The integrand oscillates on the real axis, so it is integrated along z + iy instead. L has a
// positive imaginary part for 0 < y < pi sigma^2, which damps e^(itL). This has two consequences:
//
//   - In the strip between 0 and 2y, the integrand's magnitude has a bound that does not depend on
//     t. One trapezoid rule therefore serves all frequencies, with an error below 1e-15 M(theta)
//     (Trefethen and Weideman, The exponentially convergent trapezoidal rule, theorem 5.1).
//   - The magnitudes of the rule's terms only fall with t. Their sum bounds all higher frequencies.

#include <complex>
#include <cstddef>
#include <map>
#include <span>
#include <vector>

#include "privacy/accounting/rdp_divergence.hpp"

namespace hippocrypt::privacy {

/// Says which of two neighbouring data sets has the unit. A replacement has the same loss in both.
enum class LossDirection { remove, add };

/// Below this much noise the losses of one step leave the range of a double's exponential.
inline constexpr double smallest_loss_sigma = 0.05;

/// Frequency k is t = k * frequency_spacing * theta.
inline constexpr double frequency_spacing = 0.1;

/// Bounds what quadrature and rounding change in a value of LossTransform, on average over the
/// frequencies with the weights that loss_spectrum.hpp gives them.
inline constexpr double transform_error = 1e-13;

/// Computes M(theta + it) / M(theta), as far as it is asked for. It is not thread-safe.
class LossTransform {
 public:
  /// Needs q in (0, 1], theta > 0, and for q < 1 a sigma of at least smallest_loss_sigma.
  LossTransform(const SampledStep& step, LossDirection direction, double theta);

  /// Returns log M(theta).
  double log_moment() const { return log_moment_; }
  /// Returns the values at the first `count` frequencies.
  std::span<const std::complex<double>> values(std::size_t count);
  /// Returns a bound on the magnitudes of the values from frequency `first` on.
  double bound_from(std::size_t first);

 private:
  /// A term of the trapezoid rule, which is exp(log_weight + it * loss).
  struct Node {
    std::complex<double> log_weight, loss;
  };

  void normalise_nodes();
  void extend_by_nodes(std::size_t end);
  void extend_by_formula(std::size_t end);
  double frequency(std::size_t k) const;

  double theta_;
  double log_moment_ = 0;
  std::vector<Node> nodes_;  ///< is empty for a step without sampling, whose loss is Gaussian
  double variance_ = 0;      ///< of such a loss
  std::vector<std::complex<double>> values_;
  std::map<std::size_t, double> bounds_;
};

/// Returns the variance of the loss of a step without sampling.
double gaussian_loss_variance(const SampledStep& step);

}  // namespace hippocrypt::privacy
