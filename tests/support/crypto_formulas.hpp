#pragma once
// Gives the formulas that tests compare kernels and measured noise with.

#include <cmath>

#include "crypto/core/modulus.hpp"
#include "crypto/core/noise.hpp"
#include "crypto/lwe/core/lwe_noise.hpp"

namespace hippocrypt::crypto {

/// Standard deviation of the noise of one output: sqrt(‖W_i‖₂²·input + output variance).
inline double expected_noise(unsigned log_bound, double row_l2, WireFormat wire = {}) {
  return std::sqrt(row_l2 * row_l2 * input_noise_variance(log_bound, wire) +
                   output_noise_variance(wire));
}

/// Noise over signal of a typical output: a row of norm `row_l2` of a matrix whose largest is
/// `max_l2`, in inputs, whose direction is random with respect to x, under the guaranteed scale
/// without margin: expected_noise / ((q/2)·(row_l2/max_l2)/√in).
inline double expected_noise_to_signal(unsigned log_bound, double row_l2, double max_l2, double in,
                                       WireFormat wire = {}) {
  return expected_noise(log_bound, row_l2, wire) * std::sqrt(in) * max_l2 /
         (row_l2 * modulus_q / 2);
}

/// Standard deviation of the noise of one output: ‖W_i‖₂·sqrt(σ² + 1/6), 137.2 a unit of norm.
inline double lwe_expected_noise(double row_l2) {
  return row_l2 * std::sqrt(lwe_error_std * lwe_error_std + 1.0 / 6);
}

/// round(x·q/2^bits) for x < 2^bits ≤ 2^16, in [0, q]. Ties (x = 2^(bits-1) only) go up.
constexpr std::uint32_t switch_from_download(std::uint32_t x, unsigned bits = download_bits) {
  // q = 2^30 - 2^18 + 1, so x·q/2^bits = x·2^(30-bits) - x·2^(18-bits) + x/2^bits.
  return (x << (30 - bits)) - (x << (18 - bits)) + (x >> (bits - 1));
}

}  // namespace hippocrypt::crypto
