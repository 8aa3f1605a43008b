#pragma once
// The privacy loss of many steps, as the product M(s) of their moment functions
// (loss_transform.hpp). Inverting the Laplace transform gives the curve:
//
//     delta(epsilon) = 1 / (2 pi) * integral of M(s) e^(-s epsilon) / (s (s + 1)) dt,
//
// on the line s = theta + it. The result is an upper bound, because each error has a known sign or
// is added:
//
//   - The trapezoid rule with spacing 2 pi / W gives exactly the sum of delta(epsilon + m W) times
//     e^(theta m W) over all whole numbers m, by Poisson's summation formula. No term is negative.
//   - The frequencies that are left out have a bound on their magnitude.
//   - A product of T values of magnitude at most 1 errs at most T times as much as each of them.
//
// After a few steps, only some dozen frequencies are left, so that a figure takes microseconds.

#include <complex>
#include <cstdint>
#include <optional>
#include <vector>

#include "privacy/accounting/loss_transform.hpp"

namespace hippocrypt::privacy {

/// Holds M(theta + it) / M(theta) of a composition, at the frequencies where it is not negligible.
class LossSpectrum {
 public:
  /// Makes the composition of no steps.
  explicit LossSpectrum(double theta) : theta_{theta} {}

  /// Returns the composition with `steps` further steps. `step` must have the same theta.
  LossSpectrum with(LossTransform& step, std::uint64_t steps) const;

  /// Returns whether the frequencies that are kept do not suffice, as for an account's first steps.
  bool is_too_wide() const;
  /// Returns a step whose loss is tiny, and with which every spectrum is narrow enough. A further
  /// step can only raise epsilon.
  SampledStep narrowing_step() const;

  /// Returns the least epsilon from `low` to `high` at which the bound on the curve is at most
  /// `delta`, or nothing if there is none. It needs at least one step.
  std::optional<double> epsilon(double delta, double low, double high) const;

 private:
  /// Returns the bound on what the sum over the frequencies misses.
  double error() const;

  double theta_;
  double log_moment_ = 0;
  double steps_ = 0;
  std::vector<std::complex<double>> values_;
  double beyond_ = 1;  ///< bounds the magnitudes at all higher frequencies
};

}  // namespace hippocrypt::privacy
