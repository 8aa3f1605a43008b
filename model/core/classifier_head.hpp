#pragma once
// The layers that turn an encoder's hidden states into the probabilities of labels. They are small,
// so the hospital computes them in fp32 with every compute backend.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/matrix.hpp"
#include "base/sha256.hpp"
#include "model/core/batch.hpp"

namespace hippocrypt::model {

struct DenseLayer {
  Matrix weight = {};            ///< (out, in)
  std::vector<float> bias = {};  ///< may be empty
};

/// Pools, applies `inner` with its activation and a LayerNorm, and then `output`. All but the last
/// are left out where their weights are empty.
struct ClassifierHead {
  enum class Pooling : std::uint8_t { none, first_token, mean };
  enum class Nonlinearity : std::uint8_t { tanh, relu, gelu, silu };

  std::vector<std::string> labels = {};
  bool multi_label = false;  ///< each label has its own sigmoid, instead of a shared softmax
  Pooling pooling = Pooling::none;
  DenseLayer inner = {};
  Nonlinearity nonlinearity = Nonlinearity::tanh;
  std::vector<float> norm_gain = {}, norm_bias = {};
  double norm_epsilon = 0;
  DenseLayer output = {};

  bool labels_tokens() const { return pooling == Pooling::none; }

  /// Takes (hidden, tokens) and returns a row for each token, or with pooling for each sequence.
  /// Errors: not_finite.
  Result<MatrixT<double>> probabilities(ConstMatrixView states,
                                        std::span<const SequenceSpan> sequences) const;

  Hash256 fingerprint() const;
};

}  // namespace hippocrypt::model
