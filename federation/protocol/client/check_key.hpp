#pragma once
// What a hospital knows about the frozen weights from a source that it trusts: their scales, their
// norms and secret check vectors. It holds the blind server's setup and answers against this key.

#include <string_view>
#include <vector>

#include "base/long_work.hpp"
#include "crypto/client/check_vectors.hpp"
#include "federation/protocol/client/server_setup.hpp"
#include "model/core/frozen_weights.hpp"

namespace hippocrypt::protocol {

/// Immutable once it is shared; any number of threads may read it.
struct CheckKey {
  struct Product {
    crypto::RowNormBounds bounds;
    crypto::CheckVectors vectors;
  };
  struct Entry {
    model::LinearSite site{};
    Hash256 row_scales{};       ///< their hash
    Product forward, backward;  ///< a composed matrix has no backward product
  };
  std::vector<Entry> entries;  ///< in the order of model::linear_sites()

  /// Entries that name their matrices and hold nothing else.
  static CheckKey empty(std::size_t blocks, model::OfferedSites offered);
  /// Draws a key for all that `weights` offers. Without `with_backward` it cannot check backward
  /// products. Errors: the reader's, cancelled.
  static Result<CheckKey> draw(const model::FrozenWeights& weights, std::size_t blocks,
                               RandomSource& random, std::size_t threads, bool with_backward = true,
                               const WorkObserver& observer = {});

  bool contains(model::LinearSite site) const;
  /// The key must have the product.
  const Product& product(const TileKind& kind) const;
  /// Compares scales, norms and the hints that are at hand. Errors: tampered.
  Status check(const ServerSetup& setup, const ProductTransport& transport) const;
};

/// The error that names a server which has sent `what`, such as "wrong hints".
Error caught_server(const ProductTransport& transport, model::LinearSite site,
                    std::string_view what);

}  // namespace hippocrypt::protocol
