#pragma once
// A pass that is too large for memory. Activations and the units' gradients go to a file that has
// no name and whose key dies with the pass.

#include <filesystem>
#include <span>
#include <vector>

#include "federation/client/training/lot_gradients.hpp"
#include "federation/common/federation_config.hpp"
#include "model/transformer/transformer.hpp"
#include "privacy/dp_sgd/clipping.hpp"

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

/// Does what add_units() does, with the same result, from one block's tape at a time.
class SpilledGradients {
 public:
  /// Everything passed must outlive the object.
  SpilledGradients(SealedFile& file, std::span<const std::vector<model::SequenceSpan>> units,
                   privacy::LotAccumulator& lot, std::size_t threads);
  /// As model::SpillT::take_tape. Errors: io.
  Status take_tape(std::size_t block, const model::LoraTape& tape);
  /// Call it after all blocks. Errors: io, after which the lot must be dropped.
  Status add_to_lot(HeadGradients heads = no_heads());

 private:
  SealedFile& file_;
  std::span<const std::vector<model::SequenceSpan>> units_;
  privacy::LotAccumulator& lot_;
  std::size_t threads_;
  std::vector<double> squares_;        ///< [unit][layer]
  std::vector<std::uint64_t> places_;  ///< likewise
};

}  // namespace hippocrypt::federation
