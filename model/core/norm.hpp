#pragma once
// A norm of the residual stream: RMSNorm in a decoder, and LayerNorm (Ba et al. 2016) in an
// encoder. LayerNorm is the RMSNorm of centred values, plus a bias.

#include <span>
#include <vector>

#include "base/matrix.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::model {

/// Matrices are (hidden, tokens). A column's result depends on that column alone.
template <class T>
struct StreamNormT {
  const ModelConfig& config;
  std::span<const T> gain;  ///< If it is empty, the norm is the identity.
  std::span<const T> bias;  ///< It may be empty.
  std::size_t threads;

  /// Returns the normalised x, and leaves in `inverse_rms` what the backward pass needs.
  MatrixT<T> forward(const MatrixT<T>& x, std::vector<T>& inverse_rms) const;
  /// Returns the same again.
  MatrixT<T> repeat(const MatrixT<T>& x, const std::vector<T>& inverse_rms) const;
  /// Adds the gradient of x to dx, and that of the gains to dgain unless it is empty.
  void backward(const MatrixT<T>& x, const std::vector<T>& inverse_rms, const MatrixT<T>& dy,
                MatrixT<T>& dx, std::span<T> dgain = {}) const;
};

/// Adds bias[r] to row r of y. An empty bias changes nothing.
template <class T>
void add_bias(std::span<const T> bias, MatrixViewT<T> y, std::size_t threads = 1);

/// Adds `from` to `to`, which has the same shape.
template <class T>
void add_matrix(const MatrixT<T>& from, MatrixT<T>& to, std::size_t threads);

}  // namespace hippocrypt::model
