#pragma once
// Internal to crypto/tfhe/server: the loops that exist once for each instruction set. A group is 16
// polynomials side by side, as in crypto/core/lane_polys.hpp. No output may overlap an input.

#include <cstddef>
#include <cstdint>

#include "base/cpu.hpp"
#include "crypto/core/lane_polys.hpp"
#include "crypto/tfhe/core/params.hpp"

namespace hippocrypt::crypto::tfhe {

inline constexpr std::size_t group_words = ring_dim * lanes;

struct Kernels {
  using In = const std::uint32_t*;
  using Out = std::uint32_t*;

  /// Multiplies each polynomial of a group by X to the power of its lane.
  void (*rotate)(In group, In powers, Out out);
  void (*add)(In group, Out to);
  void (*subtract)(In group, Out from);
  /// Makes gadget_levels groups of signed digits, each plus q, the lowest first.
  void (*decompose)(In group, Out digits);
  /// Multiplies rgsw_rows groups in NTT form by the rows of an Rgsw. The sums of the masks and of
  /// the bodies, divided by 2^32, replace the first two groups.
  void (*multiply)(In rgsw, Out digits);
  /// Subtracts switch_levels short ciphertexts, each times its digit.
  void (*subtract_rows)(const In* rows, In digits, Out from);
};

extern const Kernels portable_kernels, avx2_kernels, avx512_kernels, neon_kernels;
const Kernels& kernels_for(SimdLevel level);

}  // namespace hippocrypt::crypto::tfhe
