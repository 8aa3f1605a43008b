// usmmla multiplies eight weights of two rows by eight inputs of two tokens, into 2 × 2 sums.

#include "base/gemm/gemm_int8_dots.inl"

namespace hippocrypt::gemm_kernels {
namespace {

/// A block is four pairs of rows by four pairs of tokens.
constexpr std::size_t block_pairs = 4;
using BlockSums = int32x4_t[block_pairs][block_pairs];

/// Adds the eight inputs from `quad` on.
[[gnu::always_inline]] inline void add_eight(const std::uint8_t* weights, const InputTile& inputs,
                                             std::size_t quad, std::size_t token, BlockSums& sums) {
  int8x16_t x[block_pairs];
  for (std::size_t t = 0; t < block_pairs; t += 2) {
    const auto first = load_lanes<int32x4_t>(inputs.values[quad][token + 2 * t]);
    const auto second = load_lanes<int32x4_t>(inputs.values[quad + 1][token + 2 * t]);
    x[t] = vreinterpretq_s8_s32(vzip1q_s32(first, second));
    x[t + 1] = vreinterpretq_s8_s32(vzip2q_s32(first, second));
  }
#pragma GCC unroll 4
  for (std::size_t r = 0; r < block_pairs; ++r) {
    const std::uint8_t* const row = weights + 2 * r * tile_side + 4 * quad;
    const uint8x16_t w = vcombine_u8(vld1_u8(row), vld1_u8(row + tile_side));
#pragma GCC unroll 4
    for (std::size_t t = 0; t < block_pairs; ++t) sums[r][t] = vusmmlaq_s32(sums[r][t], w, x[t]);
  }
}

inline void add_halves(std::int32_t* to, int32x2_t left, int32x2_t right) {
  vst1q_s32(to, vaddq_s32(vld1q_s32(to), vcombine_s32(left, right)));
}

[[gnu::noinline]] void add_tile_by_blocks(const WeightTile& weights, const InputTile& inputs,
                                          std::size_t token, TileSums& sums) {
  for (std::size_t row = 0; row < tile_side; row += 2 * block_pairs) {
    if (token == 0) prefetch_rows(weights, row, 2 * block_pairs);
    BlockSums own = {};
#pragma GCC unroll 1
    for (std::size_t quad = 0; quad < tile_side / 4; quad += 2) {
      add_eight(weights.bytes[row], inputs, quad, token, own);
    }
#pragma GCC unroll 4
    for (std::size_t r = 0; r < block_pairs; ++r) {
#pragma GCC unroll 2
      for (std::size_t t = 0; t < block_pairs; t += 2) {
        std::int32_t* const at = sums.values[row + 2 * r] + token + 2 * t;
        add_halves(at, vget_low_s32(own[r][t]), vget_low_s32(own[r][t + 1]));
        add_halves(at + strip_tokens, vget_high_s32(own[r][t]), vget_high_s32(own[r][t + 1]));
      }
    }
  }
}

void multiply_by_blocks(const MultiplyTask& task) {
  if (task.tokens <= block_pairs) return multiply_by_dots(task);  // Half a block would be empty.
  start_with_offsets(task);
  for (std::size_t i = 0; i < task.count; ++i) {
    for (std::size_t token = 0; token < task.tokens; token += 2 * block_pairs) {
      add_tile_by_blocks(task.weights[i], task.inputs[i], token, *task.sums);
    }
  }
}

}  // namespace

constexpr Int8Kernel neon_i8mm_int8 = int8_kernel_of("neon_i8mm", multiply_by_blocks);

}  // namespace hippocrypt::gemm_kernels
