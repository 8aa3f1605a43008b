#pragma once
// Copies a matrix with its rows and columns exchanged.

#include <algorithm>
#include <cstddef>

#include "base/matrix.hpp"

namespace hippocrypt::model {

template <class T>
void transpose_into(ConstMatrixViewT<T> from, MatrixViewT<T> to) {
  HIPPOCRYPT_CHECK(to.rows() == from.cols() && to.cols() == from.rows());
  constexpr std::size_t cached_rows = 128;
  for (std::size_t first = 0; first < from.rows(); first += cached_rows) {
    const std::size_t end = std::min(from.rows(), first + cached_rows);
    for (std::size_t c = 0; c < from.cols(); ++c) {
      for (std::size_t r = first; r < end; ++r) to(c, r) = from(r, c);
    }
  }
}

template <class T>
MatrixT<T> transposed(ConstMatrixViewT<T> from) {
  MatrixT<T> to = MatrixT<T>::for_overwrite(from.cols(), from.rows());
  transpose_into<T>(from, to.view());
  return to;
}

}  // namespace hippocrypt::model
