#pragma once
// What a blind server is made from, and what that alone says of its setup.

#include <functional>
#include <memory>
#include <vector>

#include "crypto/core/masks.hpp"
#include "crypto/core/params.hpp"
#include "crypto/server/product.hpp"
#include "federation/protocol/core/block_range.hpp"
#include "federation/protocol/core/messages.hpp"
#include "federation/protocol/server/stored_pieces.hpp"
#include "model/core/frozen_weights.hpp"

namespace hippocrypt::protocol {

/// Prepares a matrix for products on another device than the processor.
using WeightPacker =
    std::function<Result<std::unique_ptr<crypto::PackedWeights>>(crypto::Int8MatrixView)>;

struct SetupSources {
  model::ModelConfig config;
  model::FrozenWeights weights;
  crypto::Params params;
  crypto::MaskNonce mask_nonce;
  int threads = 1;
  bool offer_scalar = false;  ///< the scheme for comparison too: one more byte a weight
  BlockRange blocks = {};     ///< that are served; weights of others are not looked at
  WeightPacker pack = {};     ///< empty: the processor multiplies
  StoredPieces stored_weights{}, stored_hints{};

  /// What there is of them.
  BlockRange range() const { return blocks.within(config->blocks); }
};

/// Returns the matrices that are served, without their bounds and hashes. Errors: out_of_range
/// (blocks that the model does not have), limit_exceeded (a model beyond limits.hpp).
Result<std::vector<SiteEntry>> served_sites(const model::ModelConfig& config,
                                            model::OfferedSites offered, BlockRange blocks);

/// Reads a matrix. Errors: the reader's, mismatch (its shape is not the entry's).
Result<model::QuantizedView> read_site(const model::FrozenWeights& weights, const SiteEntry& entry);

/// Holds W for a forward product, or Wᵀ for a backward one.
class ProductMatrix {
 public:
  ProductMatrix(model::QuantizedView weights, Direction direction);
  crypto::Int8MatrixView view() const;

 private:
  model::QuantizedView weights_;
  std::vector<std::int8_t> transpose_;
};

/// The hints of one product, as a server with these masks has them: what a hospital with the same
/// weights computes for itself. Errors: the reader's.
Result<crypto::LanePolys> compute_site_hints(const model::FrozenWeights& weights,
                                             model::LinearSite site, Direction direction,
                                             crypto::LanePolysView masks, int threads);

}  // namespace hippocrypt::protocol
