#pragma once
// Products and powers of the values of a spectrum, whose magnitudes are at most about 1.

#include <complex>
#include <cstdint>

namespace hippocrypt::privacy {

/// Multiplies without the standard's care for infinities.
inline std::complex<double> times(std::complex<double> a, std::complex<double> b) {
  return {a.real() * b.real() - a.imag() * b.imag(), a.real() * b.imag() + a.imag() * b.real()};
}

/// Returns base^exponent by squaring. Parts that vanish become 0 before they are denormal.
inline std::complex<double> power(std::complex<double> base, std::uint64_t exponent) {
  std::complex<double> result{1.0, 0.0};
  for (;; base = times(base, base)) {
    if ((exponent & 1U) != 0) result = times(result, base);
    exponent >>= 1U;
    if (exponent == 0) return result;
    if (std::norm(base) < 1e-80 || std::norm(result) < 1e-80) return {0.0, 0.0};
  }
}

}  // namespace hippocrypt::privacy
