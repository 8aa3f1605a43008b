// The dot product of signed bytes, with the best instructions of the including translation unit.
#pragma once

#include <arm_neon.h>

namespace hippocrypt {
namespace {

/// Adds the four products a·b of each lane to `sums`. Two neighbouring products must add up to less
/// than 2^15, which only fails if all four factors are -128.
[[gnu::always_inline]] inline int32x4_t add_dots(int32x4_t sums, int8x16_t a, int8x16_t b) {
#if defined(__ARM_FEATURE_DOTPROD)
  return vdotq_s32(sums, a, b);
#else
  const int16x8_t low = vmull_s8(vget_low_s8(a), vget_low_s8(b));
  return vpadalq_s16(sums, vpaddq_s16(low, vmull_high_s8(a, b)));
#endif
}

/// Does the same with one lane of b in place of all four.
template <int lane>
[[gnu::always_inline]] inline int32x4_t add_dots_by_lane(int32x4_t sums, int8x16_t a, int8x16_t b) {
#if defined(__ARM_FEATURE_DOTPROD)
  return vdotq_laneq_s32(sums, a, b, lane);
#else
  return add_dots(sums, a, vreinterpretq_s8_s32(vdupq_laneq_s32(vreinterpretq_s32_s8(b), lane)));
#endif
}

}  // namespace
}  // namespace hippocrypt
