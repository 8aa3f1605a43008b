#pragma once
// A model's frozen matrices one block at a time, for who has not the memory for all.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/machine_limits.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// The stacked matrices of one block.
using BlockWeights = std::array<Matrix, linear_group_count>;

/// Is called for every block that a loader has read, in their order, before the next is read. The
/// model has its embedding and that block by then. What the sink takes out of the block is never in
/// memory together with the rest. An error ends the loading.
using BlockSink = std::function<Status(Model& model, std::uint32_t block)>;

/// Whether there is memory for what a loader is about to read: all weights, or one block's at a
/// time where a sink takes them. Errors: limit_exceeded.
inline Status check_room(const ModelConfig& config, const BlockSink& sink) {
  const ParameterCounts counts = parameter_counts(config);
  const std::uint64_t frozen = sink ? counts.frozen / config->blocks : counts.frozen;
  return check_room_for("the weights of the model", sizeof(float) * (counts.client() + frozen));
}

/// All zero, of the shapes that `config` asks for.
template <class T = float>
std::array<MatrixT<T>, linear_group_count> zero_block_weights(const ModelConfig& config) {
  std::array<MatrixT<T>, linear_group_count> block;
  for (std::size_t g = 0; g < linear_group_count; ++g) {
    const auto group = static_cast<LinearGroup>(g);
    block[g] = MatrixT<T>{config.out_features(group), config.in_features(group)};
  }
  return block;
}

}  // namespace hippocrypt::model
