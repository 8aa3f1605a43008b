#pragma once
// Scalar helpers that let one template serve float (fast), double (reference) and complex<double>
// (complex-step gradient checks: f must be analytic, so comparisons look at the real part only).

#include <algorithm>
#include <bit>
#include <cmath>
#include <complex>
#include <cstdint>
#include <numbers>
#include <type_traits>

#include "base/matrix.hpp"
#include "model/core/exponential.hpp"

// The product instantiates the templates for float. The tests compile the same sources once more
// for the two reference types (tests/model/CMakeLists.txt).
// NOLINTBEGIN(bugprone-macro-parentheses)
#ifdef HIPPOCRYPT_REFERENCE_SCALARS
#define HIPPOCRYPT_FOR_EACH_SCALAR(apply) apply(double) apply(std::complex<double>)
#define HIPPOCRYPT_INSTANTIATE_CLASS(name) \
  template class name<double>;             \
  template class name<std::complex<double>>;
#else
#define HIPPOCRYPT_FOR_EACH_SCALAR(apply) apply(float)
#define HIPPOCRYPT_INSTANTIATE_CLASS(name) template class name<float>;
#endif
// NOLINTEND(bugprone-macro-parentheses)

namespace hippocrypt::model {

/// The type in which sums over tokens are kept: double for float, else T itself.
template <class T>
using WideT = std::conditional_t<std::is_same_v<T, float>, double, T>;

inline float real_part(float x) { return x; }
inline double real_part(double x) { return x; }
inline double real_part(const std::complex<double>& x) { return x.real(); }

/// T from a double: float needs a rounding, complex an imaginary part of zero.
template <class T>
T from_double(double value) {
  return static_cast<T>(value);
}

/// T from a float.
template <class T>
T from_float(float value) {
  return static_cast<T>(static_cast<double>(value));
}

template <class T>
MatrixT<T> convert_matrix(const Matrix& from) {
  MatrixT<T> to{from.rows(), from.cols()};
  std::ranges::transform(from.values(), to.data(), [](float x) { return from_float<T>(x); });
  return to;
}

/// e^x; float has its own, in exponential.hpp.
inline double exponential(double x) { return std::exp(x); }
inline std::complex<double> exponential(const std::complex<double>& x) { return std::exp(x); }

/// The standard normal distribution; float has its own, in gelu.hpp.
template <class T>
T normal_density(const T& x) {
  return std::exp(-0.5 * x * x) / std::sqrt(2 * std::numbers::pi);
}
inline double normal_cdf(double x) { return 0.5 * std::erfc(-x / std::numbers::sqrt2); }
/// This is exact to first order in the imaginary part, which is all that a complex step has.
inline std::complex<double> normal_cdf(const std::complex<double>& x) {
  return {normal_cdf(x.real()), x.imag() * normal_density(x.real())};
}

/// Whether no entry is NaN or infinite.
inline bool all_finite(ConstMatrixViewT<float> x) {
  std::uint32_t bad = 0;
  for (std::size_t r = 0; r < x.rows(); ++r) {
    const float* const values = x.row(r).data();
    for (std::size_t c = 0; c < x.cols(); ++c) {
      const std::uint32_t exponent = std::bit_cast<std::uint32_t>(values[c]) & 0x7f800000U;
      bad |= exponent == 0x7f800000U ? 1U : 0U;
    }
  }
  return bad == 0;
}
template <class T>
bool all_finite(ConstMatrixViewT<T> x) {
  for (std::size_t r = 0; r < x.rows(); ++r) {
    for (const T& value : x.row(r)) {
      if (!std::isfinite(std::abs(value))) return false;
    }
  }
  return true;
}

}  // namespace hippocrypt::model
