// The widest vector of floats that the including translation unit is compiled for. Everything is
// in an unnamed namespace, so that the linker cannot pick it for another instruction set.
#pragma once

#include <cstddef>
#include <cstdint>

#if defined(__AVX2__)
#include <immintrin.h>
#elif defined(HIPPOCRYPT_NEON_FMA)  // The portable kernel rounds twice on ARM too.
#include <arm_neon.h>
#endif

namespace hippocrypt::gemm_kernels {
namespace {

#if defined(HIPPOCRYPT_EMULATED_LANES)  // The tests try wide vectors on any machine.
constexpr std::size_t lanes = HIPPOCRYPT_EMULATED_LANES;
#elif defined(__AVX512F__)
constexpr std::size_t lanes = 16;
#elif defined(__AVX2__)
constexpr std::size_t lanes = 8;
#else
constexpr std::size_t lanes = 4;
#endif
using Floats = float __attribute__((vector_size(lanes * 4)));
using Integers = std::int32_t __attribute__((vector_size(lanes * 4)));

inline std::size_t smaller(std::size_t a, std::size_t b) { return a < b ? a : b; }

/// Returns `value` in every lane. Subtracting zero changes no value, so it costs no instruction.
inline Floats splat(float value) { return value - Floats{}; }

template <class Vector = Floats>
inline Vector load_lanes(const void* from) {
  Vector values;
  __builtin_memcpy(&values, from, sizeof values);
  return values;
}

template <class Vector>
inline void store_lanes(void* to, Vector values) {
  __builtin_memcpy(to, &values, sizeof values);
}

/// Reads `count` values, at most a vector, and leaves the other lanes zero.
inline Floats load_first(const float* from, std::size_t count) {
#if defined(__AVX512F__)
  return _mm512_maskz_loadu_ps(static_cast<__mmask16>((1U << count) - 1), from);
#elif defined(__AVX2__)
  if (count == lanes) return load_lanes(from);
  const Integers wanted = Integers{0, 1, 2, 3, 4, 5, 6, 7} < static_cast<std::int32_t>(count);
  return _mm256_maskload_ps(from, reinterpret_cast<__m256i>(wanted));
#else
  if (count == lanes) return load_lanes(from);
  Floats values{};
  for (std::size_t i = 0; i < count; ++i) values[i] = from[i];
  return values;
#endif
}

/// Writes the first `count` lanes.
inline void store_first(float* to, Floats values, std::size_t count) {
  if (count == lanes) return store_lanes(to, values);
#if defined(__AVX512F__)
  _mm512_mask_storeu_ps(to, static_cast<__mmask16>((1U << count) - 1), values);
#elif defined(__AVX2__)
  // The masked store of AVX2 is slow on AMD's processors.
  float all[lanes];
  store_lanes(all, values);
  if ((count & 4) != 0) __builtin_memcpy(to, all, 16);
  if ((count & 2) != 0) __builtin_memcpy(to + (count & 4), all + (count & 4), 8);
  if ((count & 1) != 0) to[count - 1] = all[count - 1];
#else
  for (std::size_t i = 0; i < count; ++i) to[i] = values[i];
#endif
}

/// Returns a·b + c, rounded once where the instruction set has a fused operation.
inline Floats multiply_add(Floats a, Floats b, Floats c) {
#if defined(__AVX512F__)
  return _mm512_fmadd_ps(a, b, c);
#elif defined(__AVX2__)
  return _mm256_fmadd_ps(a, b, c);
#elif defined(HIPPOCRYPT_NEON_FMA)
  return vfmaq_f32(c, a, b);
#else
  return a * b + c;
#endif
}

}  // namespace
}  // namespace hippocrypt::gemm_kernels
