#pragma once
// Internal to crypto/server: the part of an integer product that depends on the instruction set.
//
// A 24-bit value is split into limbs, small enough for the machine's integer products. One tile is
// tile_rows outputs by tile_tokens columns; the sum of each limb's products may wrap, because only
// the low 24 bits of the whole are wanted. Each limb_<isa>.cpp fills one table; plain pointers
// only, so that no inline function compiled for one instruction set can be picked by the linker for
// another.

#include <cstddef>
#include <cstdint>

namespace hippocrypt::crypto {

/// Inputs are taken in groups of group_inputs; zeros fill up the last one. Weights lie as [row
/// block][group][tile_rows][group_inputs], limbs of a tile as [group][limb_bytes].
struct LimbKernel {
  const char* name;
  std::size_t tile_rows, tile_tokens, group_inputs, limb_bytes;
  /// Called by every thread before its first and after its last tile.
  void (*enter_thread)();
  void (*leave_thread)();
  /// Rows of tile_tokens values of 24 or 20 bits (which become 16·v) to limbs: an input a row, row
  /// i at rows + i·row_stride.
  void (*pack_limbs)(unsigned bits, const std::uint8_t* rows, std::size_t row_stride,
                     std::size_t groups, std::uint8_t* limbs);
  /// What multiply_tile wants instead of the stored weights of a row block, `wide_bytes` a group;
  /// or null, and it takes them as they are.
  std::size_t wide_bytes;
  void (*widen_weights)(const std::int8_t* weights, std::size_t groups, std::uint8_t* wide);
  /// sums[tile_rows][tile_tokens] = (or, to accumulate, +=) the products' sums mod 2^24 (the upper
  /// bits may be anything). All three 64-byte aligned.
  void (*multiply_tile)(const void* weights, const std::uint8_t* limbs, std::size_t groups,
                        std::uint32_t* sums, bool accumulate);
  /// `rows` rows of tile_tokens sums mod 2^24 to their top 16 or 12 bits, row i to `to` +
  /// i·to_stride.
  void (*round_rows)(unsigned bits, const std::uint32_t* sums, std::size_t rows, std::uint8_t* to,
                     std::size_t to_stride);
};

/// Computes hints, whose sums must not wrap. A tile is `outputs` (a multiple of 16) by
/// `coefficients` of the masks, and a word holds the int16 values of two inputs.
struct HintKernel {
  /// 2·512·127·2^14 < 2^31.
  static constexpr std::size_t most_pairs = 512;
  static constexpr std::int32_t modulus = 1073479681;
  std::size_t outputs, coefficients;
  /// Weights lie as [pair][output] and limbs as [pair][coefficient][low, high]. The products are
  /// added modulo q to `hints`, of which each 16 outputs lie as [coefficient][16] and
  /// `group_words` after the last. Only the first `groups` of those exist.
  void (*add_tile)(const std::uint32_t* weights, const std::uint32_t* limbs, std::size_t pairs,
                   std::uint32_t* hints, std::size_t group_words, std::size_t groups);
};

inline void no_thread_state() {}

extern const LimbKernel amx_kernel, avx512_vnni_kernel, avx512_kernel, avx_vnni_kernel, avx2_kernel;
extern const LimbKernel neon_i8mm_kernel, neon_dot_kernel, neon_kernel;
extern const HintKernel avx512_vnni_hints, avx512_hints, avx_vnni_hints, avx2_hints;

}  // namespace hippocrypt::crypto
