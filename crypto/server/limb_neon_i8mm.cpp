// smmla multiplies eight weights of two rows by eight limbs of two tokens, into 2 × 2 sums. A group
// of eight inputs lies as [pair of tokens][limb][token][8].

#include "crypto/server/limb_pack.inl"
#include "crypto/server/limb_vector_neon.inl"

namespace hippocrypt::crypto {
namespace {

using V = NeonVector;
constexpr std::size_t group_inputs = 8, row_pairs = V::rows / 2;
constexpr std::size_t line_bytes = sizeof(V::Vec), group_lines = 2 * limb_count;

/// Packs two quads of inputs for each group, and interleaves them.
void pack_groups(unsigned bits, const std::uint8_t* rows, std::size_t row_stride,
                 std::size_t groups, std::uint8_t* limbs) {
  pack_limbs<V, group_inputs>(bits, rows, row_stride, groups, limbs);
  for (std::size_t group = 0; group < groups; ++group, limbs += group_lines * line_bytes) {
    for (std::size_t limb = 0; limb < limb_count; ++limb) {
      std::uint8_t* const first = limbs + limb * line_bytes;
      std::uint8_t* const second = first + limb_count * line_bytes;
      const uint32x4x2_t pairs = vzipq_u32(V::load(first), V::load(second));
      V::store(first, pairs.val[0]);
      V::store(second, pairs.val[1]);
    }
  }
}

[[gnu::always_inline]] inline void finish_row_pair(const int32x4_t (&blocks)[group_lines],
                                                   std::uint32_t* sums, bool accumulate) {
  V::Vec upper[limb_count], lower[limb_count];
#pragma GCC unroll 3
  for (std::size_t limb = 0; limb < limb_count; ++limb) {
    const uint64x2_t left = vreinterpretq_u64_s32(blocks[limb]);
    const uint64x2_t right = vreinterpretq_u64_s32(blocks[limb_count + limb]);
    upper[limb] = vreinterpretq_u32_u64(vzip1q_u64(left, right));
    lower[limb] = vreinterpretq_u32_u64(vzip2q_u64(left, right));
  }
  combine<V>(upper, sums, accumulate);
  combine<V>(lower, sums + V::tokens, accumulate);
}

void multiply_blocks(const void* packed, const std::uint8_t* limbs, std::size_t groups,
                     std::uint32_t* sums, bool accumulate) {
  const auto* weights = static_cast<const std::int8_t*>(packed);
  int32x4_t blocks[row_pairs][group_lines] = {};
  do {
#pragma GCC unroll 6
    for (std::size_t line = 0; line < group_lines; ++line, limbs += line_bytes) {
      const int8x16_t x = vreinterpretq_s8_u8(vld1q_u8(limbs));
#pragma GCC unroll 4
      for (std::size_t r = 0; r < row_pairs; ++r) {
        blocks[r][line] = vmmlaq_s32(blocks[r][line], vld1q_s8(weights + r * line_bytes), x);
      }
    }
    weights += V::rows * group_inputs;
  } while (--groups != 0);
#pragma GCC unroll 4
  for (std::size_t r = 0; r < row_pairs; ++r) {
    finish_row_pair(blocks[r], sums + 2 * r * V::tokens, accumulate);
  }
}

}  // namespace

constexpr LimbKernel neon_i8mm_kernel{.name = "neon_i8mm",
                                      .tile_rows = V::rows,
                                      .tile_tokens = V::tokens,
                                      .group_inputs = group_inputs,
                                      .limb_bytes = group_lines * line_bytes,
                                      .enter_thread = no_thread_state,
                                      .leave_thread = no_thread_state,
                                      .pack_limbs = pack_groups,
                                      .wide_bytes = 0,
                                      .widen_weights = nullptr,
                                      .multiply_tile = multiply_blocks,
                                      .round_rows = round_rows<V>};

}  // namespace hippocrypt::crypto
