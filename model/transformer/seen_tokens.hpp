#pragma once
// Gives attention.cpp the keys and values that one sequence sees, with those of a prefix.

#include <algorithm>

#include "model/core/batch.hpp"

namespace hippocrypt::model::attention {

/// Holds one head's keys or values (head_dim, span.past + span.count). It copies them only if the
/// sequence has a prefix.
template <class T>
class SeenTokens {
 public:
  /// `row` counts from the first row of keys.
  SeenTokens(const ModelConfig& config, ConstMatrixViewT<T> qkv, const Matrix* prefix,
             const SequenceSpan& span, std::size_t row)
      : own_{qkv.row_block(config.query_width() + row, config->head_dim)
                 .columns(span.begin, span.count)} {
    if (span.past == 0) return;
    HIPPOCRYPT_CHECK(prefix != nullptr && prefix->cols() == span.past);
    joined_ = MatrixT<T>::for_overwrite(own_.rows(), span.past + span.count);
    for (std::size_t r = 0; r < own_.rows(); ++r) {
      std::ranges::transform(prefix->row(row + r), joined_.row(r).begin(), from_float<T>);
      std::ranges::copy(own_.row(r), joined_.row(r).data() + span.past);
    }
  }

  ConstMatrixViewT<T> view() const { return joined_.size() > 0 ? joined_.view() : own_; }

 private:
  ConstMatrixViewT<T> own_;
  MatrixT<T> joined_;
};

/// Collects the gradient of SeenTokens, of which only the sequence's own part is kept.
template <class T>
class SeenGradient {
 public:
  SeenGradient(const ModelConfig& config, MatrixViewT<T> dqkv, const SequenceSpan& span,
               std::size_t row)
      : own_{dqkv.row_block(config.query_width() + row, config->head_dim)
                 .columns(span.begin, span.count)} {
    if (span.past > 0) joined_ = MatrixT<T>{own_.rows(), span.past + span.count};
  }

  MatrixViewT<T> view() { return joined_.size() > 0 ? joined_.view() : own_; }

  /// Writes the sequence's part to dqkv.
  void finish() {
    for (std::size_t r = 0; r < joined_.rows(); ++r)
      std::ranges::copy(joined_.row(r).last(own_.cols()), own_.row(r).begin());
  }

 private:
  MatrixViewT<T> own_;
  MatrixT<T> joined_;
};

}  // namespace hippocrypt::model::attention
