// The vector operations of limb_pack.inl and limb_vnni.inl for four tokens (NEON).
//
// NEON multiplies signed bytes by signed bytes, so limbs are digits from -128 to 127 here. Those of
// v are the bytes of v + 0x808080, each minus 128, and they add up to v modulo 2^24.

#include "base/gemm/neon_dot.inl"
#include "crypto/server/limb_kernel.hpp"

namespace hippocrypt::crypto {
namespace {

struct NeonVector {
  using Vec = uint32x4_t;
  /// 24 sums, 3 limb lines and a weight word leave four of the 32 registers for products.
  static constexpr std::size_t tokens = 4, rows = 8;

  static Vec zero() { return vdupq_n_u32(0); }
  static Vec load(const void* from) {
    return vreinterpretq_u32_u8(vld1q_u8(static_cast<const std::uint8_t*>(from)));
  }
  static void store(void* to, Vec x) { __builtin_memcpy(to, &x, sizeof x); }
  static Vec add(Vec x, Vec y) { return x + y; }
  template <unsigned bits>
  static Vec shift_left(Vec x) {
    return x << bits;
  }
  /// Loads lane 0 alone, which is all that dpbusd() reads of the weights.
  static Vec broadcast(const void* four_bytes) {
    Vec weights{};
    asm("ldr %s0, %1" : "=w"(weights) : "m"(*static_cast<const std::int8_t(*)[4]>(four_bytes)));
    return weights;
  }
  static Vec dpbusd(Vec sum, Vec limbs, Vec weights) {
    return vreinterpretq_u32_s32(add_dots_by_lane<0>(
        vreinterpretq_s32_u32(sum), vreinterpretq_s8_u32(limbs), vreinterpretq_s8_u32(weights)));
  }

  static Vec interleave_low_8(Vec x, Vec y) {
    return vreinterpretq_u32_u8(vzip1q_u8(vreinterpretq_u8_u32(x), vreinterpretq_u8_u32(y)));
  }
  static Vec interleave_high_8(Vec x, Vec y) {
    return vreinterpretq_u32_u8(vzip2q_u8(vreinterpretq_u8_u32(x), vreinterpretq_u8_u32(y)));
  }
  static Vec interleave_low_16(Vec x, Vec y) {
    return vreinterpretq_u32_u16(vzip1q_u16(vreinterpretq_u16_u32(x), vreinterpretq_u16_u32(y)));
  }
  static Vec interleave_high_16(Vec x, Vec y) {
    return vreinterpretq_u32_u16(vzip2q_u16(vreinterpretq_u16_u32(x), vreinterpretq_u16_u32(y)));
  }

  static Vec shuffle(Vec x, uint8x16_t order) {
    return vreinterpretq_u32_u8(vqtbl1q_u8(vreinterpretq_u8_u32(x), order));
  }
  /// Reads the first and the last eight bytes of a row, to stay within it.
  static Vec both_ends(const std::uint8_t* row, std::size_t size) {
    return vreinterpretq_u32_u8(vcombine_u8(vld1_u8(row), vld1_u8(row + size - 8)));
  }
  /// The top byte of each value is ignored.
  static Vec limbs_of(Vec values) {
    return shuffle((values + 0x808080U) ^ 0x808080U,
                   uint8x16_t{0, 4, 8, 12, 1, 5, 9, 13, 2, 6, 10, 14});
  }
  static Vec load_24(const std::uint8_t* row) {
    const uint8x16_t order{0, 1, 2, 0, 3, 4, 5, 0, 6, 7, 12, 0, 13, 14, 15, 0};
    return limbs_of(shuffle(both_ends(row, 12), order));
  }
  /// Of a pair of values in five bytes, 16 times the even one is the first three shifted by four
  /// bits, and 16 times the odd one is the last three without their lowest four bits.
  static Vec load_20(const std::uint8_t* row) {
    const uint8x16_t order{0, 1, 2, 0, 2, 3, 4, 0, 5, 6, 7, 0, 13, 14, 15, 0};
    return limbs_of((shuffle(both_ends(row, 10), order) << Vec{4, 0, 4, 0}) & 0xFFFFF0U);
  }

  /// Rounds four sums mod 2^24 to 8 bytes.
  static void round_16(const std::uint32_t* sums, std::uint8_t* to) {
    vst1_u8(to, vreinterpret_u8_u16(vrshrn_n_u32(load(sums), 8)));
  }
  /// Rounds four sums mod 2^24 to 6 bytes.
  static void round_12(const std::uint32_t* sums, std::uint8_t* to) {
    const uint64x2_t rounded = vreinterpretq_u64_u32(vrshrq_n_u32(load(sums), 12) & 0xFFFU);
    const Vec pairs = vreinterpretq_u32_u64(rounded | rounded >> (32 - 12));
    const Vec packed = shuffle(pairs, uint8x16_t{0, 1, 2, 8, 9, 10});
    __builtin_memcpy(to, &packed, 6);
  }
};

}  // namespace
}  // namespace hippocrypt::crypto
