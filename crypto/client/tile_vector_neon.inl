// The vector operations of tile_kernels.inl for four words at a time.

#include "crypto/core/vector_neon.inl"

namespace hippocrypt::crypto {
namespace {

template <int bits>
inline Vec shift_left(Vec x) {
  return x << bits;
}
template <int bits>
inline Vec shift_right(Vec x) {
  return x >> bits;
}
inline Vec bit_and(Vec x, Vec y) { return x & y; }
/// Returns value + amount where x > y as signed words.
inline Vec add_where_greater(Vec value, Vec x, Vec y, Vec amount) {
  return value + (vcgtq_s32(vreinterpretq_s32_u32(x), vreinterpretq_s32_u32(y)) & amount);
}

/// Writes rows[f][t] = lanes[t][f] for a 4×4 part of a 16×16 block.
inline void transpose_4(const std::uint32_t* in, std::uint32_t* rows, std::size_t stride) {
  const uint32x4x2_t even = vzipq_u32(load(in), load(in + 32));
  const uint32x4x2_t odd = vzipq_u32(load(in + 16), load(in + 48));
  for (std::size_t i = 0; i < 2; ++i) {
    store(rows + 2 * i * stride, vzip1q_u32(even.val[i], odd.val[i]));
    store(rows + (2 * i + 1) * stride, vzip2q_u32(even.val[i], odd.val[i]));
  }
}

inline void transpose_block(const std::uint32_t* in, std::uint32_t* rows, std::size_t stride) {
  for (std::size_t t = 0; t < 16; t += 4) {
    for (std::size_t f = 0; f < 16; f += 4) {
      transpose_4(in + t * 16 + f, rows + f * stride + t, stride);
    }
  }
}

/// Returns round(x·scale), ties to even, as signed words.
inline Vec message(const float* x, const double* scale) {
  const float32x4_t floats = vld1q_f32(x);
  const int64x2_t low = vcvtnq_s64_f64(vcvt_f64_f32(vget_low_f32(floats)) * vld1q_f64(scale));
  const int64x2_t high = vcvtnq_s64_f64(vcvt_high_f64_f32(floats) * vld1q_f64(scale + 2));
  return vuzp1q_u32(vreinterpretq_u32_s64(low), vreinterpretq_u32_s64(high));
}
/// Writes 12 bytes.
inline void store_upload(Vec x, std::uint8_t* out) {
  const uint8x16_t pick{0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14};
  const uint8x16_t packed = vqtbl1q_u8(vreinterpretq_u8_u32(x), pick);
  __builtin_memcpy(out, &packed, 12);
}
/// Reads values of 1 or 2 little-endian bytes.
template <unsigned bytes>
inline Vec load_unsigned(const std::uint8_t* from) {
  std::uint64_t packed = 0;
  __builtin_memcpy(&packed, from, bytes * vec_width);
  if constexpr (bytes == 1) return vmovl_u16(vget_low_u16(vmovl_u8(vcreate_u8(packed))));
  return vmovl_u16(vcreate_u16(packed));
}
inline void store_scaled(Vec x, const double* inverse_scale, float* y) {
  const int32x4_t words = vreinterpretq_s32_u32(x);
  const float64x2_t low = vcvtq_f64_s64(vmovl_s32(vget_low_s32(words))) * vld1q_f64(inverse_scale);
  const float64x2_t high = vcvtq_f64_s64(vmovl_high_s32(words)) * vld1q_f64(inverse_scale + 2);
  vst1q_f32(y, vcvt_high_f32_f64(vcvt_f32_f64(low), high));
}

}  // namespace
}  // namespace hippocrypt::crypto
