#pragma once
// Rounds the values of a gradient to whole grid units, in the same time for any value.

#include "privacy/dp_sgd/clipping.hpp"

namespace hippocrypt::privacy {

/// Adding it to a double below 2^51 in size rounds that to a whole number, to even, and leaves the
/// number in the low bits.
inline constexpr double rounder = 0x1.8p52;

/// Returns `rounder` plus the whole number that is nearest to factor * value. A factor of 0 gives
/// zero for any value. Otherwise NaN and all values beyond 2^46 give a number of that size, so that
/// their unit is rejected by its norm.
inline double rounded_plus_rounder(float value, double factor) {
  const double limit = factor == 0.0 ? 0.0 : 0x1p46;
  double scaled = static_cast<double>(value) * factor;
  scaled = scaled < limit ? scaled : limit;  // NaN too
  scaled = scaled > -limit ? scaled : -limit;
  return scaled + rounder;
}

/// Bounds the squares of a unit's `size` integers. Their sum is off by less than 2^-53 a value,
/// which the bound leaves out.
inline double largest_square(const ClipRule& rule, std::size_t size) {
  const double whole = rule.gradient_sensitivity();
  return whole * whole * (1.0 - static_cast<double>(size + 16) * 0x1p-52);
}

}  // namespace hippocrypt::privacy
