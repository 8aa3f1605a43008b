#pragma once
// The loops over one row of tokens in which exponentials dominate, compiled once per instruction
// set and chosen at run time for float; plain loops for the other types. All give the same bits, as
// -ffp-contract=off leaves each operation its own rounding. On ARM, the portable loops compile to
// NEON. Internal to model/.

#include <cstddef>

#include "base/cpu.hpp"
#include "model/core/activation.hpp"
#include "model/core/numeric.hpp"

namespace hippocrypt::model::row_kernels {

/// Float entry points of one instruction set; plain pointers, so that no inline function crosses.
#define HIPPOCRYPT_DECLARE_ROW_KERNELS(isa)                                                    \
  namespace isa {                                                                              \
  void exponentials(float* row, const float* largest, float scale, float* sum, std::size_t n); \
  void gated(Activation activation, const float* gate, const float* up, float* out,            \
             std::size_t n);                                                                   \
  void gated_backward(Activation activation, const float* gate, const float* up,               \
                      const float* dout, float* dgate, float* dup, std::size_t n);             \
  }
HIPPOCRYPT_DECLARE_ROW_KERNELS(portable)
HIPPOCRYPT_DECLARE_ROW_KERNELS(avx2)
HIPPOCRYPT_DECLARE_ROW_KERNELS(avx512)
#undef HIPPOCRYPT_DECLARE_ROW_KERNELS

/// row[i] = exp(scale·(row[i] − largest[i])); sum[i] += row[i].
template <class T>
void exponentials(T* row, const T* largest, T scale, T* sum, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) {
    row[i] = exponential(scale * (row[i] - largest[i]));
    sum[i] += row[i];
  }
}
inline void exponentials(float* row, const float* largest, float scale, float* sum, std::size_t n) {
#if defined(__x86_64__)
  if (simd_level() == SimdLevel::avx512) return avx512::exponentials(row, largest, scale, sum, n);
  if (simd_level() == SimdLevel::avx2) return avx2::exponentials(row, largest, scale, sum, n);
#endif
  portable::exponentials(row, largest, scale, sum, n);
}

/// out = gate·sigmoid(z)·up, z as `activation` has it.
template <Activation activation, class T>
void gated(const T* gate, const T* up, T* out, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) {
    out[i] = gate[i] / (T{1} + exponential(-gate_exponent<activation>(gate[i]))) * up[i];
  }
}
template <class T>
void gated(Activation activation, const T* gate, const T* up, T* out, std::size_t n) {
  if (activation == Activation::exact_gelu) {
    for (std::size_t i = 0; i < n; ++i) out[i] = gate[i] * normal_cdf(gate[i]) * up[i];
    return;
  }
  if (activation == Activation::gelu) return gated<Activation::gelu>(gate, up, out, n);
  gated<Activation::silu>(gate, up, out, n);
}
inline void gated(Activation activation, const float* gate, const float* up, float* out,
                  std::size_t n) {
#if defined(__x86_64__)
  if (simd_level() == SimdLevel::avx512) return avx512::gated(activation, gate, up, out, n);
  if (simd_level() == SimdLevel::avx2) return avx2::gated(activation, gate, up, out, n);
#endif
  portable::gated(activation, gate, up, out, n);
}

/// Its derivatives times dout.
template <Activation activation, class T>
void gated_backward(const T* gate, const T* up, const T* dout, T* dgate, T* dup, std::size_t n) {
  for (std::size_t i = 0; i < n; ++i) {
    const T s = T{1} / (T{1} + exponential(-gate_exponent<activation>(gate[i])));
    const T activated = gate[i] * s;
    const T slope = gate_exponent_slope<activation>(gate[i]);
    dgate[i] = dout[i] * up[i] * (s + activated * (T{1} - s) * slope);
    dup[i] = dout[i] * activated;
  }
}
template <class T>
void gated_backward(Activation activation, const T* gate, const T* up, const T* dout, T* dgate,
                    T* dup, std::size_t n) {
  if (activation == Activation::exact_gelu) {
    for (std::size_t i = 0; i < n; ++i) {
      dgate[i] = dout[i] * up[i] * (normal_cdf(gate[i]) + gate[i] * normal_density(gate[i]));
      dup[i] = dout[i] * gate[i] * normal_cdf(gate[i]);
    }
    return;
  }
  if (activation == Activation::gelu) {
    return gated_backward<Activation::gelu>(gate, up, dout, dgate, dup, n);
  }
  gated_backward<Activation::silu>(gate, up, dout, dgate, dup, n);
}
inline void gated_backward(Activation activation, const float* gate, const float* up,
                           const float* dout, float* dgate, float* dup, std::size_t n) {
#if defined(__x86_64__)
  if (simd_level() == SimdLevel::avx512)
    return avx512::gated_backward(activation, gate, up, dout, dgate, dup, n);
  if (simd_level() == SimdLevel::avx2)
    return avx2::gated_backward(activation, gate, up, dout, dgate, dup, n);
#endif
  portable::gated_backward(activation, gate, up, dout, dgate, dup, n);
}

}  // namespace hippocrypt::model::row_kernels
