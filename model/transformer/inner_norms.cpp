#include "model/transformer/inner_norms.hpp"

#include <algorithm>
#include <complex>
#include <span>

#include "base/matrix_copy.hpp"
#include "model/core/numeric.hpp"
#include "model/core/ops.hpp"

namespace hippocrypt::model {

template <class T>
void InnerNormsT<T>::forward(BlockVector norm, MatrixViewT<T> x,
                             InnerNormCachesT<T>* caches) const {
  const std::size_t features = size_of(norm, config_);
  if (features == 0) return;
  const std::span<const T> gain = weights_.of(norm).at(block_);
  MatrixT<T> inverse_rms{x.rows() / features, x.cols()};
  if (caches != nullptr) caches->at(static_cast<std::size_t>(norm)).x = dense_copy<T>(x);
  for (std::size_t head = 0; head < inverse_rms.rows(); ++head) {
    const MatrixViewT<T> rows = x.row_block(head * features, features);
    rms_norm_forward<T>(rows, gain, config_->rms_epsilon, rows, inverse_rms.row(head), threads_);
  }
  if (caches != nullptr) {
    caches->at(static_cast<std::size_t>(norm)).inverse_rms = std::move(inverse_rms);
  }
}

template <class T>
MatrixT<T> InnerNormsT<T>::input_gradient(BlockVector norm, const InnerNormCachesT<T>& caches,
                                          ConstMatrixViewT<T> dy,
                                          ClientWeightsT<T>* gradient) const {
  const auto& [x, inverse_rms] = caches.at(static_cast<std::size_t>(norm));
  const std::size_t features = size_of(norm, config_);
  const std::span<const T> gain = weights_.of(norm).at(block_);
  std::span<T> dgain;
  if (gradient != nullptr) dgain = gradient->of(norm).at(block_);
  MatrixT<T> dx{dy.rows(), dy.cols()};
  for (std::size_t head = 0; head < inverse_rms.rows(); ++head) {
    const std::size_t first = head * features;
    rms_norm_backward<T>(x.view().row_block(first, features), gain, inverse_rms.row(head),
                         dy.row_block(first, features), dx.view().row_block(first, features), dgain,
                         threads_);
  }
  return dx;
}

template <class T>
const MatrixT<T>& InnerNormsT<T>::backward(BlockVector norm, const InnerNormCachesT<T>& caches,
                                           const MatrixT<T>& dy, MatrixT<T>& scratch,
                                           ClientWeightsT<T>* gradient) const {
  if (size_of(norm, config_) == 0) return dy;
  scratch = input_gradient(norm, caches, dy, gradient);
  return scratch;
}

template <class T>
void InnerNormsT<T>::backward_in_place(BlockVector norm, const InnerNormCachesT<T>& caches,
                                       MatrixViewT<T> d, ClientWeightsT<T>* gradient) const {
  if (size_of(norm, config_) == 0) return;
  copy_leading(input_gradient(norm, caches, d, gradient), d);
}

HIPPOCRYPT_INSTANTIATE_CLASS(InnerNormsT)

}  // namespace hippocrypt::model
