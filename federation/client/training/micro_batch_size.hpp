#pragma once
// Derives the size of micro-batches from the memory. The activations and gradients of one that is
// too large are spilled to a file that has no name, and whose key dies with the micro-batch.

#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::federation {

/// Values a token that a block's forward leaves for its backward (model::BlockCacheT).
std::uint64_t cached_values(const FederationConfig& config, const model::ModelConfig& shape);

/// Larger passes are spilled.
std::size_t most_tokens_in_memory(const FederationConfig& config, const model::ModelConfig& shape);

/// Returns the tokens of a micro-batch in local compute: enough to use each weight many times and
/// to keep all threads busy, and few enough for the caches and the memory. It changes no result.
std::size_t micro_batch_tokens(const FederationConfig& config, const model::ModelConfig& shape,
                               std::size_t threads);

/// Returns how many micro-batches local compute works on at once: one for each thread where the
/// memory allows it, and else one, which the threads share. It changes no result.
std::size_t parallel_micro_batches(const FederationConfig& config, const model::ModelConfig& shape,
                                   std::size_t threads);

}  // namespace hippocrypt::federation
