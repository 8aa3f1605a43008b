#pragma once
// What each gemm_int8_<isa>.cpp defines for PackedMatrix (packed_matrix.hpp). It has plain data
// only, so that no inline function compiled for one instruction set can be picked for another.
//
// AVX2 multiplies bytes fastest if sums stay in 16 bits for a while. Two bounds make that exact, so
// every kernel computes the same integers:
//   - Two neighbouring activations have |x0| + |x1| <= 128. vpmaddubsw then cannot saturate.
//   - A run is the 16 of 32 neighbouring inputs that fall into one 16-bit lane: those at places 0
//     and 1 of each four, or those at 2 and 3. The norm of a run of activations times the norm of
//     a run of weights is below 2^15, and by Cauchy-Schwarz so is their dot product.

#include <cstddef>
#include <cstdint>

namespace hippocrypt::gemm_kernels {

/// The side of a tile of weights, and the size of a Hadamard rotation.
inline constexpr std::size_t tile_side = 64;
/// The tokens that a kernel multiplies at once.
inline constexpr std::size_t strip_tokens = 32;
/// The neighbouring inputs that make up two runs.
inline constexpr std::size_t run_span = 32;
/// No kernel has a wider vector of floats.
inline constexpr std::size_t most_lanes = 16;

/// Each byte is a weight plus 128, as [output][input].
struct alignas(64) WeightTile {
  std::uint8_t bytes[tile_side][tile_side];
};

/// 64 rounded inputs of the tokens of a strip.
struct alignas(64) InputTile {
  std::int8_t values[tile_side / 4][strip_tokens][4];
  /// -128 times the sum of each run, modulo 2^16. It cancels the offset of the weights.
  std::uint16_t run_offsets[tile_side / run_span][strip_tokens][2];
};

/// What holds for all tiles of a strip.
struct alignas(64) StripScales {
  float units[strip_tokens];           ///< What 1 stands for; NaN for a token that is not finite.
  std::int32_t offsets[strip_tokens];  ///< -128 times the sum of all inputs
};

struct alignas(64) TileSums {
  std::int32_t values[tile_side][strip_tokens];
};

/// Rounds scale_after ∘ H(scale_before ∘ x) for one strip, with one unit for each token.
struct RoundTask {
  const float* x;  ///< (rows, tokens)
  std::size_t stride, rows, tokens;
  const float* scale_before;
  const float* scale_after;  ///< Both have whole tiles. Null stands for ones.
  float run_limit;           ///< on the norm of a run
  std::size_t limbs;         ///< A second limb holds what rounding took from the first.
  float* scratch;            ///< most_lanes values for each row of whole tiles
  InputTile* tiles;          ///< [limb][tile]
  StripScales* scales;       ///< [limb]
};

/// Writes y = scale_after ∘ H(scale_before ∘ sums) for one tile of outputs of one strip.
struct FinishTask {
  const TileSums* sums;       ///< [term]
  const StripScales* scales;  ///< [term]
  std::size_t terms;          ///< They are added up, each with its own units.
  const float* scale_before;  ///< Null stands for ones.
  const float* scale_after;
  float* y;  ///< (rows, tokens)
  std::size_t stride, rows, tokens;
};

/// Multiplies a row of `count` tiles of weights by as many tiles of inputs. Only the sums of the
/// first `tokens` tokens are meaningful.
struct MultiplyTask {
  const WeightTile* weights;
  const InputTile* inputs;
  std::size_t count, tokens;
  const StripScales* scales;
  TileSums* sums;
};

struct Int8Kernel {
  const char* name;  ///< as in HIPPOCRYPT_KERNEL
  void (*round)(const RoundTask& task);
  void (*multiply)(const MultiplyTask& task);
  void (*finish)(const FinishTask& task);
  void (*transpose)(const WeightTile& from, WeightTile& to);
};

extern const Int8Kernel portable_int8, avx2_int8, avx_vnni_int8, avx512_int8, avx512_vnni_int8,
    amx_int8, neon_int8, neon_dot_int8, neon_i8mm_int8;

}  // namespace hippocrypt::gemm_kernels
