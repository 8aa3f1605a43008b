#pragma once
// Holds a matrix of floats in half the memory.

#include <cstdint>
#include <span>

#include "base/matrix.hpp"

namespace hippocrypt::model {

/// Each row is rounded to 16-bit integers with a scale of its own, so an outlier channel costs the
/// others no precision. A row that is not finite comes back as NaN.
class Int16Rows {
 public:
  /// The values are unspecified until bytes() has been filled.
  Int16Rows(std::size_t rows, std::size_t columns)
      : values_{MatrixT<std::int16_t>::for_overwrite(rows, scale_columns + columns)} {}
  explicit Int16Rows(ConstMatrixView from);

  static std::uint64_t bytes_for(std::size_t rows, std::size_t columns) {
    return rows * (scale_columns + columns) * sizeof(std::int16_t);
  }
  std::span<std::byte> bytes() { return std::as_writable_bytes(values_.values()); }

  /// Writes as many of the row's first values as `to` takes.
  void widen(std::size_t row, std::span<float> to) const;

 private:
  /// A row begins with its scale.
  static constexpr std::size_t scale_columns = sizeof(float) / sizeof(std::int16_t);

  MatrixT<std::int16_t> values_;
};

}  // namespace hippocrypt::model
