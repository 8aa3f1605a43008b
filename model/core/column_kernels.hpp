#pragma once
// Softmax, and an encoder's norms and activation, compiled once per instruction set. Each kernel
// keeps a strip of columns in the cache for all of its passes, and gives the bits of the plain
// loops for any type. The header has plain data only, as gemm_kernels.hpp explains.

#include <cstddef>

namespace hippocrypt::model::column_kernels {

struct Shape {
  std::size_t rows, columns, stride;
};

/// LayerNorm of x into y. `bias` may be null, and `inverse_rms` receives a value for each column.
struct LayerNorm {
  Shape shape;
  const float *x, *gain, *bias;
  float epsilon;
  float *y, *inverse_rms;
};

/// Adds to dx the gradient of that norm's input.
struct LayerNormBackward {
  Shape shape;
  const float *x, *gain, *inverse_rms, *dy;
  float* dx;
};

struct Kernels {
  /// Replaces each column by the softmax of `scale` times its values.
  void (*softmax)(Shape shape, float scale, float* scores);
  /// Does the same under a causal mask: the last column sees all rows, and each one before it sees
  /// one less. Hidden scores become 0.
  void (*causal_softmax)(Shape shape, float scale, float* scores);
  /// Does the same for one column whose values lie side by side.
  void (*single_softmax)(std::size_t count, float scale, float* scores);
  /// Adds a value of `bias` to each row.
  void (*add_bias)(Shape shape, const float* bias, float* y);
  /// Writes the exact GELU of x. y may be x.
  void (*gelu)(Shape shape, const float* x, float* y);
  /// Turns d, the gradient of that, into the gradient of x, and x into its GELU.
  void (*gelu_backward)(Shape shape, float* x, float* d);
  void (*layer_norm)(const LayerNorm& task);
  void (*layer_norm_backward)(const LayerNormBackward& task);
};

extern const Kernels portable_columns, avx2_columns, avx512_columns;

/// Returns those for this machine.
const Kernels& chosen();

}  // namespace hippocrypt::model::column_kernels
