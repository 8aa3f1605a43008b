// The integer products of an Int8Kernel by NEON's dot product. That takes two signed operands, so
// the weights lose their offset of 128 as they are loaded.
#pragma once

#include "base/gemm/gemm_int8_products.inl"
#include "base/gemm/neon_dot.inl"

namespace hippocrypt::gemm_kernels {
namespace {

constexpr std::size_t dot_rows = 4;

inline int8x16_t without_offset(uint8x16_t weights) {
  return vreinterpretq_s8_u8(veorq_u8(weights, vdupq_n_u8(128)));
}

/// Adds four inputs of some vectors of tokens, times one lane of each row's weights.
template <int lane, std::size_t vectors>
[[gnu::always_inline]] inline void add_quad(const int8x16_t (&weights)[dot_rows],
                                            const std::int8_t* inputs,
                                            int32x4_t (&sums)[vectors][dot_rows]) {
#pragma GCC unroll 4
  for (std::size_t v = 0; v < vectors; ++v) {
    const int8x16_t x = vld1q_s8(inputs + 16 * v);
#pragma GCC unroll 4
    for (std::size_t r = 0; r < dot_rows; ++r) {
      sums[v][r] = add_dots_by_lane<lane>(sums[v][r], x, weights[r]);
    }
  }
}

template <std::size_t vectors>
[[gnu::noinline]] void add_tile_by_dots(const WeightTile& weights, const InputTile& inputs,
                                        std::size_t token, TileSums& sums) {
  for (std::size_t row = 0; row < tile_side; row += dot_rows) {
    if (token == 0) prefetch_rows(weights, row, dot_rows);
    int32x4_t own[vectors][dot_rows] = {};
#pragma GCC unroll 1
    for (std::size_t quad = 0; quad < tile_side / 4; quad += 4) {
      int8x16_t w[dot_rows];
      for (std::size_t r = 0; r < dot_rows; ++r) {
        w[r] = without_offset(vld1q_u8(weights.bytes[row + r] + 4 * quad));
      }
      add_quad<0>(w, inputs.values[quad][token], own);
      add_quad<1>(w, inputs.values[quad + 1][token], own);
      add_quad<2>(w, inputs.values[quad + 2][token], own);
      add_quad<3>(w, inputs.values[quad + 3][token], own);
    }
#pragma GCC unroll 16
    for (std::size_t i = 0; i < vectors * dot_rows; ++i) {
      std::int32_t* const at = sums.values[row + i / vectors] + token + 4 * (i % vectors);
      vst1q_s32(at, vaddq_s32(vld1q_s32(at), own[i % vectors][i / vectors]));
    }
  }
}

inline void multiply_singly_by_dots(MultiplyTask task) {
  static constexpr StripScales no_offsets{};
  task.scales = &no_offsets;
  multiply_singly<uint32x4_t>(task, [](uint32x4_t& sums, uint32x4_t w, uint32x4_t x) {
    sums = vreinterpretq_u32_s32(add_dots(vreinterpretq_s32_u32(sums),
                                          without_offset(vreinterpretq_u8_u32(w)),
                                          vreinterpretq_s8_u32(x)));
  });
}

inline void multiply_by_dots(const MultiplyTask& task) {
  if (task.tokens == 1) return multiply_singly_by_dots(task);
  *task.sums = {};
  for (std::size_t i = 0; i < task.count; ++i) {
    std::size_t token = 0;
    for (; token + 12 < task.tokens; token += 16) {
      add_tile_by_dots<4>(task.weights[i], task.inputs[i], token, *task.sums);
    }
    for (; token < task.tokens; token += 4) {
      add_tile_by_dots<1>(task.weights[i], task.inputs[i], token, *task.sums);
    }
  }
}

}  // namespace
}  // namespace hippocrypt::gemm_kernels
