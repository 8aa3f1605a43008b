#pragma once
// Gives attention.cpp the keys and values that one sequence sees, with those of earlier tokens.

#include <algorithm>
#include <type_traits>

#include "model/transformer/attention.hpp"

namespace hippocrypt::model::attention {

/// Holds one head's keys or values (head_dim, span.past + span.count). It copies them only if the
/// sequence has earlier tokens.
template <class T>
class SeenTokens {
 public:
  /// `row` counts from the first row of keys.
  SeenTokens(const ModelConfig& config, ConstMatrixViewT<T> qkv, const EarlierTokens& earlier,
             std::size_t sequence, const SequenceSpan& span, std::size_t row)
      : own_{qkv.row_block(config.query_width() + row, config->head_dim)
                 .columns(span.begin, span.count)} {
    if (span.past == 0) return;
    const std::size_t shared = earlier.prefix != nullptr ? earlier.prefix->cols() : 0;
    HIPPOCRYPT_CHECK(shared == span.past || (shared < span.past && !earlier.inputs.empty()));
    joined_ = MatrixT<T>::for_overwrite(own_.rows(), span.past + span.count);
    for (std::size_t r = 0; r < own_.rows(); ++r) {
      const std::span<T> to = joined_.row(r);
      if (shared > 0)
        std::ranges::transform(earlier.prefix->row(row + r), to.data(), from_float<T>);
      if (shared < span.past)
        widen(*earlier.inputs[sequence], row + r, to.subspan(shared, span.past - shared));
      std::ranges::copy(own_.row(r), to.data() + span.past);
    }
  }

  ConstMatrixViewT<T> view() const { return joined_.size() > 0 ? joined_.view() : own_; }

 private:
  static void widen(const Int16Rows& from, std::size_t row, std::span<T> to) {
    if constexpr (std::is_same_v<T, float>) {
      from.widen(row, to);
    } else {
      std::vector<float> values(to.size());
      from.widen(row, values);
      std::ranges::transform(values, to.data(), from_float<T>);
    }
  }

  ConstMatrixViewT<T> own_;
  MatrixT<T> joined_;
};

}  // namespace hippocrypt::model::attention
