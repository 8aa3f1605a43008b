#pragma once
// The frozen matrices of a model in int8, as the blind server multiplies by them and as a hospital
// checks it. They are read one at a time, so that nobody needs the model in float32.

#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "model/core/linear_oracle.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Shows a QuantizedMatrix where it lies.
struct QuantizedView {
  std::size_t rows = 0, cols = 0;
  std::span<const std::int8_t> values;
  std::span<const float> row_scale;
  std::shared_ptr<const void> owner;  ///< It keeps both spans valid.

  static QuantizedView of(QuantizedMatrix matrix) {
    const auto own = std::make_shared<const QuantizedMatrix>(std::move(matrix));
    return {own->rows, own->cols, own->values, own->row_scale, own};
  }
};

/// Any number of threads may read it.
struct FrozenWeights {
  Hash256 fingerprint{};  ///< model_fingerprint(), with the head if that is offered
  OfferedSites offered = {};
  /// Errors: not_finite, mismatch (the weights lack this matrix).
  std::function<Result<QuantizedView>(LinearSite)> read;

  /// Keeps weights that are in memory already, and quantizes a matrix when it is read.
  static FrozenWeights of(const ModelConfig& config, BaseWeights base);
};

/// Holds the largest L2 and L1 norms among the rows of a matrix, and among its columns.
struct LargestNorms {
  double row_l2 = 0, row_l1 = 0, column_l2 = 0, column_l1 = 0;
};
LargestNorms largest_norms(const QuantizedView& matrix);

}  // namespace hippocrypt::model
