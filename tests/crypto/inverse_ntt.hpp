#pragma once
// Gives the scalar inverse transform that tests compare the lane kernels with.

#include <span>

#include "crypto/core/modulus.hpp"
#include "crypto/core/ntt.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::crypto {

/// Undoes NttTables::forward in place, with the factor 1/N.
inline void inverse_ntt(const NttTables& tables, std::span<std::uint32_t> poly) {
  HIPPOCRYPT_CHECK(poly.size() == tables.ring_dim());
  for (std::size_t blocks = poly.size() / 2, stride = 1; blocks >= 1; blocks /= 2, stride *= 2) {
    for (std::size_t i = 0; i < blocks; ++i) {
      for (std::size_t j = 2 * i * stride; j < (2 * i + 1) * stride; ++j) {
        const std::uint32_t x = poly[j], y = poly[j + stride];
        poly[j] = add_mod(x, y);
        poly[j + stride] = mul_mod(sub_mod(x, y), tables.inverse_roots()[blocks + i]);
      }
    }
  }
  for (std::uint32_t& value : poly) value = mul_mod(value, tables.inverse_ring_dim());
}

}  // namespace hippocrypt::crypto
