#pragma once
// The exact GELU, x·Φ(x) (Hendrycks and Gimpel 2016), in float. As in exponential.hpp, it is
// straight-line code that is always inlined.

#include <cstdint>

#include "model/core/exponential.hpp"

namespace hippocrypt::model {

/// Returns Φ(x) to within 1e-6, by formula 7.1.28 of Abramowitz and Stegun at x/√2.
template <class Real, class Bits>
[[gnu::always_inline]] inline Real normal_cdf_of(Real x) {
  const auto bits = __builtin_bit_cast(Bits, x);
  const auto a = __builtin_bit_cast(Real, bits & 0x7fffffffU);
  Real p = 5.3829750e-6F * a + 4.8890636e-5F;
  p = p * a + 3.8003575e-5F;
  p = p * a + 3.2776263e-3F;
  p = p * a + 2.1141006e-2F;
  p = p * a + 4.9867347e-2F;
  p = p * a + 1.0F;
  p = p > 16.0F ? Real{} + 16.0F : p;  // The power must not overflow.
  p *= p;
  p *= p;
  p *= p;
  const auto half = __builtin_bit_cast(Bits, 0.5F - 0.5F / (p * p));
  return 0.5F + __builtin_bit_cast(Real, half | (bits & 0x80000000U));
}

template <class Real, class Bits>
[[gnu::always_inline]] inline Real normal_density_of(Real x) {
  const Real exponent = -0.5F * (x * x);
  // The floor keeps products with the result clear of denormal numbers, which are slow.
  return 0.39894228F * exponential_of<Real, Bits>(exponent < -40.0F ? Real{} - 40.0F : exponent);
}

[[gnu::always_inline]] inline float normal_cdf(float x) {
  return normal_cdf_of<float, std::uint32_t>(x);
}
[[gnu::always_inline]] inline float normal_density(float x) {
  return normal_density_of<float, std::uint32_t>(x);
}

}  // namespace hippocrypt::model
