// Vectors of four 32-bit words (NEON). Included by kernel translation units only; see
// lane_transform.inl.

#include <arm_neon.h>

#include <cstddef>
#include <cstdint>

namespace hippocrypt::crypto {
namespace {

using Vec = uint32x4_t;
constexpr std::size_t vec_width = 4;
constexpr int merged_levels = 3;  // 32 registers hold 8 values and 7 roots with their quotients.

inline Vec load(const std::uint32_t* from) { return vld1q_u32(from); }
inline void store(std::uint32_t* to, Vec x) { vst1q_u32(to, x); }
inline Vec broadcast(std::uint32_t x) { return vdupq_n_u32(x); }
inline Vec add(Vec x, Vec y) { return vaddq_u32(x, y); }
inline Vec sub(Vec x, Vec y) { return vsubq_u32(x, y); }
inline Vec min(Vec x, Vec y) { return vminq_u32(x, y); }
inline Vec mul_low(Vec x, Vec y) { return vmulq_u32(x, y); }

/// 64-bit sums of the products of each word.
struct Wide {
  uint64x2_t first{}, second{};
};
inline Vec low_words(Wide x) {
  return vuzp1q_u32(vreinterpretq_u32_u64(x.first), vreinterpretq_u32_u64(x.second));
}
inline Vec high_words(Wide x) {
  return vuzp2q_u32(vreinterpretq_u32_u64(x.first), vreinterpretq_u32_u64(x.second));
}
inline Vec mul_high(Vec x, Vec y) {
  return high_words({vmull_u32(vget_low_u32(x), vget_low_u32(y)), vmull_high_u32(x, y)});
}
inline Wide multiply_add(Wide acc, Vec x, Vec y) {
  return {vmlal_u32(acc.first, vget_low_u32(x), vget_low_u32(y)), vmlal_high_u32(acc.second, x, y)};
}
/// Returns congruent sums below 2^53, for y = 2^32 mod q < 2^20.
inline Wide fold(Wide acc, Vec y) {
  return multiply_add({acc.first & 0xFFFFFFFFU, acc.second & 0xFFFFFFFFU}, high_words(acc), y);
}
/// Returns acc/2^32 mod q, below acc/2^32 + q (Montgomery); factor is -1/q mod 2^32.
inline Vec reduce_wide(Wide acc, Vec q, Vec factor) {
  return high_words(multiply_add(acc, mul_low(low_words(acc), factor), q));
}
inline void store_wide(std::uint64_t* to, Wide acc) {
  vst1q_u64(to, acc.first);
  vst1q_u64(to + 2, acc.second);
}

}  // namespace
}  // namespace hippocrypt::crypto
