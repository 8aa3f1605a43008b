#pragma once
// Makes a blind server for one set of masks.

#include <memory>
#include <utility>

#include "protocol/server/product_service.hpp"

namespace hippocrypt::test_support {

/// Errors: those of build_server_parts.
inline Result<std::unique_ptr<protocol::ProductService>> blind_service(
    const model::ModelConfig& config, const model::BaseWeights& base, const Hash256& fingerprint,
    const crypto::Params& params, const crypto::MaskNonce& nonce, int threads) {
  const protocol::SetupSources sources{config, base, fingerprint, params, nonce, threads};
  HIPPOCRYPT_TRY(protocol::ServerParts parts, protocol::build_server_parts(sources));
  return std::make_unique<protocol::ProductService>(sources, std::move(parts));
}

}  // namespace hippocrypt::test_support
