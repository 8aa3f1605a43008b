#pragma once
// How far a decrypted product of the scalar scheme can be, and is expected to be, from the true
// one; in units of 1/D_t, that is before decryption divides by the token's scale.
//
// Derivation. Let m_j = D·x_j + ρ_j be the rounded message, |ρ_j| ≤ 1/2, and mod 2^32
//   b_j = <A_j, s> + e_j + m_j                       |e_j| ≤ lwe_error_bound
// The server's sums A' = Σ_j W_j·A_j and b' = Σ_j W_j·b_j are exact mod 2^32, so that
//   b' - <A', s> = D·Σ_j W_j·x_j + Σ_j W_j·(ρ_j + e_j)
// as long as the right side lies in [-2^31, 2^31). There is no modulus switch and no rounding on
// the way down. e_j is a normal deviate of variance σ² rounded to an integer: variance σ² + 1/12.

#include <cmath>

#include "crypto/lwe/core/lwe_params.hpp"

namespace hippocrypt::crypto {

/// Covers the rounding of doubles: where there is room, ‖W‖₁ < 2^21, so D_t·x (2^-23 an input)
/// costs 1/4; the norms of up to 2^22 inputs (relative 2^-32, of 2^31) 1/2; D_t itself nothing.
inline constexpr double lwe_rounding_slack = 2;

/// ‖W_i‖₁·(1/2 + lwe_error_bound).
inline double lwe_worst_noise(double row_l1) { return row_l1 * (0.5 + lwe_error_bound); }
/// What |D_t·W_i·x_t| may use. Negative when there is no room.
inline double lwe_message_room(double max_l1) {
  return 0x1.0p31 - 1 - lwe_worst_noise(max_l1) - lwe_rounding_slack;
}

}  // namespace hippocrypt::crypto
