#pragma once
// Names the frozen base weights. It is part of the masks' seed, so new weights mean new masks.

#include "base/sha256.hpp"
#include "model/core/block_weights.hpp"
#include "model/core/config.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// SHA-256 over the configuration's fingerprint and the shape and float32 bytes of every matrix,
/// block by block and group by group, then the head if it is not empty. For weights that are never
/// in memory together.
class ModelFingerprint {
 public:
  ModelFingerprint(const ModelConfig& config, std::size_t blocks);
  void add(const BlockWeights& block);
  /// Call it after all blocks. It may be called without a head first, and then once with it.
  Hash256 finish(const Matrix& head);

 private:
  Sha256 hash_;
};

/// The same of weights that are there.
Hash256 model_fingerprint(const ModelConfig& config, const BaseWeights& base);
/// A study names its model with the output head, and a blind server without.
Hash256 model_fingerprint(const Model& model, bool with_head);

/// Names all weights that decide a training run. `frozen` is their model_fingerprint().
Hash256 model_identity(const Hash256& frozen, const ClientWeights& client);
/// Does the same, but also covers tables that are mapped, as if they were in memory.
Hash256 identity_with_tables(const Hash256& frozen, const ClientWeights& client);

}  // namespace hippocrypt::model
