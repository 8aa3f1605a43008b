#pragma once
// Makes a blind server for one set of masks.

#include <memory>
#include <utility>

#include "federation/protocol/server/product_service.hpp"

namespace hippocrypt::test_support {

/// Returns the weights under any name.
inline model::FrozenWeights frozen_as(const model::ModelConfig& config, model::BaseWeights base,
                                      const Hash256& fingerprint) {
  model::FrozenWeights weights = model::FrozenWeights::of(config, std::move(base));
  weights.fingerprint = fingerprint;
  return weights;
}

/// Its table has the hashes of all hints. Errors: those of ServedMatrices.
inline Result<std::unique_ptr<protocol::ProductService>> blind_service(
    protocol::SetupSources sources) {
  HIPPOCRYPT_TRY(auto matrices, protocol::ServedMatrices::create(std::move(sources)));
  HIPPOCRYPT_TRY_VOID(matrices->prepare({}, true));
  return std::make_unique<protocol::ProductService>(std::move(matrices));
}

inline Result<std::unique_ptr<protocol::ProductService>> blind_service(
    const model::ModelConfig& config, const model::BaseWeights& base, const Hash256& fingerprint,
    const crypto::Params& params, const crypto::MaskNonce& nonce, int threads) {
  return blind_service({config, frozen_as(config, base, fingerprint), params, nonce, threads});
}

/// Returns what the packed weights of all products take.
inline std::size_t weight_bytes(const protocol::ProductService& service) {
  std::size_t sum = 0;
  for (const auto place : service.matrices().places())
    sum += service.matrices().weights(place).value()->memory_bytes();
  return sum;
}

}  // namespace hippocrypt::test_support
