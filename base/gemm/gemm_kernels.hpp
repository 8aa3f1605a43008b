#pragma once
// Internal to base: the entry points that each gemm_<isa>.cpp defines. Plain pointers only, so that
// no inline function compiled for one instruction set can be picked by the linker for another.

#include <cstddef>
#include <cstdint>

namespace hippocrypt::gemm_kernels {

/// Row-major operands with leading dimensions; see gemm.hpp for the meaning.
template <class T>
struct Operands {
  const T* a;
  std::size_t a_stride;
  bool a_transposed;
  const T* b;
  std::size_t b_stride;
  bool b_transposed;
  T* c;
  std::size_t c_stride;
  std::size_t m, n, k;
  bool accumulate;
};

void portable_f32(const Operands<float>& operands);
void portable_f64(const Operands<double>& operands);
void avx2_f32(const Operands<float>& operands);
void avx2_f64(const Operands<double>& operands);
void avx512_f32(const Operands<float>& operands);
void avx512_f64(const Operands<double>& operands);
void neon_f32(const Operands<float>& operands);
void neon_f64(const Operands<double>& operands);

/// Rounded operands of one block of gemm_int16(), two values in a word. A unit is what 1 stands
/// for.
struct alignas(64) Int16Space {
  static constexpr std::size_t rows = 96, depth = 640, columns = 512, pairs = depth / 2;
  std::uint32_t a[rows][pairs];
  std::uint32_t b[columns * pairs];  ///< [tile][pair][column of the tile]
  float a_units[rows], b_units[columns];
};

/// k and n fit the space, and B is not transposed.
using Int16Kernel = void(const Operands<float>& operands, Int16Space& space);
Int16Kernel avx2_int16, avx512_vnni_int16;

}  // namespace hippocrypt::gemm_kernels
