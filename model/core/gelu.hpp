#pragma once
// The exact GELU, x·Φ(x) (Hendrycks and Gimpel 2016), in float. As in exponential.hpp, it is
// straight-line code that is always inlined.

#include "model/core/exponential.hpp"

namespace hippocrypt::model {

/// Returns Φ(x) to within 1e-6, by formula 7.1.28 of Abramowitz and Stegun at x/√2.
[[gnu::always_inline]] inline float normal_cdf(float x) {
  const float a = __builtin_fabsf(x);
  float p = 5.3829750e-6F;
  p = p * a + 4.8890636e-5F;
  p = p * a + 3.8003575e-5F;
  p = p * a + 3.2776263e-3F;
  p = p * a + 2.1141006e-2F;
  p = p * a + 4.9867347e-2F;
  p = p * a + 1.0F;
  p = p > 16.0F ? 16.0F : p;  // The power must not overflow.
  p *= p;
  p *= p;
  p *= p;
  return 0.5F + __builtin_copysignf(0.5F - 0.5F / (p * p), x);
}

[[gnu::always_inline]] inline float normal_density(float x) {
  const float exponent = -0.5F * (x * x);
  // The floor keeps products with the result clear of denormal numbers, which are slow.
  return 0.39894228F * exponential(exponent < -40.0F ? -40.0F : exponent);
}

}  // namespace hippocrypt::model
