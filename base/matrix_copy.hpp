#pragma once

#include <algorithm>

#include "base/matrix.hpp"

namespace hippocrypt {

/// Copies as many of the first rows and columns as `to` has.
inline void copy_leading(ConstMatrixView from, MatrixView to) {
  HIPPOCRYPT_CHECK(to.rows() <= from.rows() && to.cols() <= from.cols());
  for (std::size_t r = 0; r < to.rows(); ++r)
    std::copy_n(from.row(r).data(), to.cols(), to.row(r).data());
}

inline Matrix dense_copy(ConstMatrixView from) {
  Matrix copy = Matrix::for_overwrite(from.rows(), from.cols());
  copy_leading(from, copy.view());
  return copy;
}

}  // namespace hippocrypt
