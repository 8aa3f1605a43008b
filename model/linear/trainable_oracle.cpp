#include "model/linear/trainable_oracle.hpp"

#include <algorithm>
#include <utility>

#include "base/gemm/gemm.hpp"
#include "base/matrix_copy.hpp"
#include "model/core/numeric.hpp"

namespace hippocrypt::model {

template <class T>
TrainableOracleT<T>::TrainableOracleT(const BaseWeightsT<T>& weights, BaseWeightsT<T>& gradient)
    : plain_{weights}, gradient_{gradient} {
  HIPPOCRYPT_CHECK(weights.blocks.size() == gradient.blocks.size());
  inputs_.blocks.resize(weights.blocks.size());
}

template <class T>
Result<MatrixT<T>> TrainableOracleT<T>::forward(LinearSite site, ConstMatrixViewT<T> x) {
  inputs_.at(site) = dense_copy<T>(x);
  return plain_.forward(site, x);
}

template <class T>
Result<MatrixT<T>> TrainableOracleT<T>::backward(LinearSite site, ConstMatrixViewT<T> dy) {
  HIPPOCRYPT_TRY(MatrixT<T> dx, plain_.backward(site, dy));
  const MatrixT<T> x = std::exchange(inputs_.at(site), MatrixT<T>{});
  HIPPOCRYPT_CHECK(x.cols() == dy.cols(), "one backward for each forward");
  gemm<T>(Transpose::no, dy, Transpose::yes, x, gradient_.at(site).view(), true);
  return dx;
}

HIPPOCRYPT_INSTANTIATE_CLASS(TrainableOracleT)

}  // namespace hippocrypt::model
