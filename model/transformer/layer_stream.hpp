#pragma once
// Takes any number of sequences through one frozen layer of a decoder, in bounded memory.
//
// The sequences lie end to end and are cut into tiles wherever a tile is full. Four tiles are under
// way, one at each of the layer's products, so that a remote backend uploads and downloads at once.
// The order and the sizes of the products depend only on the sum of the lengths.

#include <functional>

#include "model/core/batch.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

struct LayerStream {
  std::size_t layer = 0;
  std::span<const std::size_t> lengths;  ///< There is at least one sequence, and none is empty.
  std::size_t tile_tokens = 0;
  /// Unless it is null, every sequence continues it. It must have this layer.
  const PromptPrefix* prefix = nullptr;
  /// These get each sequence once, in order, as a matrix (hidden, tokens).
  std::function<Result<Matrix>(std::size_t sequence)> read;
  std::function<Status(std::size_t sequence, Matrix output)> write;
  /// Is told the tokens of each finished tile, which do not depend on the sequences.
  std::function<Status(std::size_t tokens)> on_tile;
};

/// What was written may be used only if this succeeds, because the backend's checks end last.
/// Errors: those of the backend and of the stream's functions.
Status stream_through_layer(const ModelConfig& config, const ClientWeights& weights,
                            LinearOracle& oracle, const LayerStream& stream, std::size_t threads);

}  // namespace hippocrypt::model
