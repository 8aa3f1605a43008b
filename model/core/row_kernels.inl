// Included by row_kernels_<isa>.cpp after HIPPOCRYPT_ROW_ISA is defined. The pointers never
// overlap, save where one matrix is updated in place entry by entry, which the pragma allows for.
#include <cstddef>

#include "model/core/activation.hpp"
#include "model/core/exponential.hpp"
#include "model/core/gelu.hpp"

#if defined(__clang__)
#define HIPPOCRYPT_INDEPENDENT _Pragma("clang loop vectorize(assume_safety)")
#else
#define HIPPOCRYPT_INDEPENDENT _Pragma("GCC ivdep")
#endif

namespace hippocrypt::model::row_kernels::HIPPOCRYPT_ROW_ISA {

// Declared again here, as row_kernels.hpp would bring inline functions of other headers along.
void exponentials(float* row, const float* largest, float scale, float* sum, std::size_t n);
void gated(Activation activation, const float* gate, const float* up, float* out, std::size_t n);
void gated_backward(Activation activation, const float* gate, const float* up, const float* dout,
                    float* dgate, float* dup, std::size_t n);

void exponentials(float* row, const float* largest, float scale, float* sum, std::size_t n) {
  HIPPOCRYPT_INDEPENDENT
  for (std::size_t i = 0; i < n; ++i) {
    const float value = exponential(scale * (row[i] - largest[i]));
    row[i] = value;
    sum[i] += value;
  }
}

namespace {

template <Activation activation>
void gated_row(const float* gate, const float* up, float* out, std::size_t n) {
  HIPPOCRYPT_INDEPENDENT
  for (std::size_t i = 0; i < n; ++i) {
    out[i] = gate[i] / (1.0F + exponential(-gate_exponent<activation>(gate[i]))) * up[i];
  }
}

template <Activation activation>
void gated_row_backward(const float* gate, const float* up, const float* dout, float* dgate,
                        float* dup, std::size_t n) {
  HIPPOCRYPT_INDEPENDENT
  for (std::size_t i = 0; i < n; ++i) {
    const float s = 1.0F / (1.0F + exponential(-gate_exponent<activation>(gate[i])));
    const float activated = gate[i] * s;
    const float slope = gate_exponent_slope<activation>(gate[i]);
    dgate[i] = dout[i] * up[i] * (s + activated * (1.0F - s) * slope);
    dup[i] = dout[i] * activated;
  }
}

void exact_gelu_row(const float* gate, const float* up, float* out, std::size_t n) {
  HIPPOCRYPT_INDEPENDENT
  for (std::size_t i = 0; i < n; ++i) out[i] = gate[i] * normal_cdf(gate[i]) * up[i];
}

void exact_gelu_row_backward(const float* gate, const float* up, const float* dout, float* dgate,
                             float* dup, std::size_t n) {
  HIPPOCRYPT_INDEPENDENT
  for (std::size_t i = 0; i < n; ++i) {
    const float share = normal_cdf(gate[i]);
    dgate[i] = dout[i] * up[i] * (share + gate[i] * normal_density(gate[i]));
    dup[i] = dout[i] * (gate[i] * share);
  }
}

}  // namespace

void gated(Activation activation, const float* gate, const float* up, float* out, std::size_t n) {
  if (activation == Activation::exact_gelu) return exact_gelu_row(gate, up, out, n);
  if (activation == Activation::gelu) return gated_row<Activation::gelu>(gate, up, out, n);
  gated_row<Activation::silu>(gate, up, out, n);
}

void gated_backward(Activation activation, const float* gate, const float* up, const float* dout,
                    float* dgate, float* dup, std::size_t n) {
  if (activation == Activation::exact_gelu) {
    return exact_gelu_row_backward(gate, up, dout, dgate, dup, n);
  }
  if (activation == Activation::gelu) {
    return gated_row_backward<Activation::gelu>(gate, up, dout, dgate, dup, n);
  }
  gated_row_backward<Activation::silu>(gate, up, dout, dgate, dup, n);
}

}  // namespace hippocrypt::model::row_kernels::HIPPOCRYPT_ROW_ISA
