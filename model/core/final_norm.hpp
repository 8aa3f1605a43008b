#pragma once
// Turns the output of the last layer into the input of the head.

#include "model/core/norm.hpp"
#include "model/core/numeric.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Applies the model's last norm, and then the divisor of its logits. Its functions are those of
/// StreamNormT.
template <class T>
class FinalNormT {
 public:
  FinalNormT(const ModelConfig& config, const ClientWeightsT<T>& weights, std::size_t threads)
      : norm_{config, weights.final_norm, weights.final_norm_bias, threads} {}

  MatrixT<T> forward(const MatrixT<T>& x, std::vector<T>& inverse_rms) const {
    return divided(norm_.forward(x, inverse_rms));
  }
  MatrixT<T> forward(const MatrixT<T>& x) const {
    std::vector<T> unused;
    return forward(x, unused);
  }

  /// Returns the gradient of x.
  MatrixT<T> backward(const MatrixT<T>& x, const std::vector<T>& inverse_rms, const MatrixT<T>& dy,
                      std::span<T> dgain) const {
    HIPPOCRYPT_CHECK(dgain.empty() || norm_.config->logit_divisor == 1.0,
                     "such a model is not pretrained");
    MatrixT<T> dx{dy.rows(), dy.cols()};
    norm_.backward(x, inverse_rms, dy, dx, dgain);
    return divided(std::move(dx));
  }

 private:
  MatrixT<T> divided(MatrixT<T> x) const {
    if (norm_.config->logit_divisor == 1.0) return x;
    const T divisor = from_double<T>(norm_.config->logit_divisor);
    for (T& value : x.values()) value /= divisor;
    return x;
  }

  StreamNormT<T> norm_;
};

}  // namespace hippocrypt::model
