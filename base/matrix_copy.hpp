#pragma once

#include <algorithm>
#include <type_traits>

#include "base/matrix.hpp"

namespace hippocrypt {

/// Copies as many of the first rows and columns as `to` has.
template <class T>
void copy_leading(std::type_identity_t<ConstMatrixViewT<T>> from, MatrixViewT<T> to) {
  HIPPOCRYPT_CHECK(to.rows() <= from.rows() && to.cols() <= from.cols());
  for (std::size_t r = 0; r < to.rows(); ++r)
    std::copy_n(from.row(r).data(), to.cols(), to.row(r).data());
}

template <class T = float>
MatrixT<T> dense_copy(std::type_identity_t<ConstMatrixViewT<T>> from) {
  auto copy = MatrixT<T>::for_overwrite(from.rows(), from.cols());
  copy_leading(from, copy.view());
  return copy;
}

}  // namespace hippocrypt
