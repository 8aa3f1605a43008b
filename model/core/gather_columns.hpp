#pragma once
// Copies some columns of a matrix.

#include <span>

#include "base/matrix.hpp"

namespace hippocrypt::model {

template <class T>
MatrixT<T> gather_columns(ConstMatrixViewT<T> x, std::span<const std::size_t> columns) {
  MatrixT<T> out{x.rows(), columns.size()};
  for (std::size_t r = 0; r < x.rows(); ++r) {
    for (std::size_t c = 0; c < columns.size(); ++c) out(r, c) = x(r, columns[c]);
  }
  return out;
}

}  // namespace hippocrypt::model
