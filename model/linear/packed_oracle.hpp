#pragma once
// The local backend of a large model: integer products on packed weights.

#include <cstddef>
#include <memory>

#include "model/core/linear_oracle.hpp"
#include "model/linear/packed_model.hpp"

namespace hippocrypt::model {

/// Returns whether a hospital with a blind server computes its own layers with packed weights.
inline bool packs_local_layers(const ModelConfig& config) {
  return !config->is_encoder() && gains_by_packing(config);
}

/// A token's result depends neither on the other tokens nor on the number of threads. Errors:
/// not_finite, unsupported (composed matrices, which it does not offer).
class PackedOracle final : public LinearOracle {
 public:
  PackedOracle(std::shared_ptr<const PackedWeights> weights, std::size_t threads)
      : weights_{std::move(weights)}, threads_{threads} {}

  Result<Matrix> forward(LinearSite site, ConstMatrixView x) override {
    return multiply_in_parts(false, site, x, {});
  }
  Result<Matrix> backward(LinearSite site, ConstMatrixView dy) override {
    return multiply_in_parts(true, site, dy, {});
  }
  bool offers_parts() const override { return true; }
  Result<Matrix> multiply_in_parts(bool is_backward, LinearSite site, ConstMatrixView x,
                                   const PartSinkT<float>& finish) override;
  bool is_thread_safe() const override { return true; }

 private:
  std::shared_ptr<const PackedWeights> weights_;
  std::size_t threads_;
};

}  // namespace hippocrypt::model
