#pragma once
// From the tape of one pass to the clipped sum of its units.

#include <cstddef>
#include <span>
#include <vector>

#include "model/lora/lora_tape.hpp"
#include "privacy/dp_sgd/clipping.hpp"

namespace hippocrypt::federation {

/// Returns the mean of the losses that are finite, or NaN.
double mean_finite_loss(std::span<const double> losses);

/// Adds one unit's clipped gradient to a `lot` that has a single layer.
void add_head_gradient(std::span<const float> gradient, privacy::LotAccumulator& lot);

/// Holds a row for each unit: the gradient of a head that is trained beside LoRA, which is the last
/// layer of the sum. Without such a head it has no columns.
using HeadGradients = ConstMatrixView;
inline HeadGradients no_heads() { return {nullptr, 0, 0}; }

/// Clips and adds units whose last layer may come from `heads`.
void add_with_heads(const privacy::UnitGradients& lora, HeadGradients heads,
                    privacy::LotAccumulator& lot, std::size_t threads);

/// Adds every unit's clipped gradient to `lot`, whose layers are those of the tape
/// (model::layer_sizes). Norms first, then each layer of each unit once more, scaled: no unit's
/// whole gradient is ever in memory. `units` holds each unit's sequences in the pass.
void add_units(const model::LoraTape& tape, std::span<const std::vector<model::SequenceSpan>> units,
               privacy::LotAccumulator& lot, std::size_t threads, HeadGradients heads = no_heads());

/// Does the same, with the same result, from one block's tape at a time. Each gradient is computed
/// once, while the tape is still in the cache, and is kept in memory until its norm is known.
class KeptGradients {
 public:
  /// `units` and `sizes`, those of the layers, must outlive the object.
  KeptGradients(std::span<const std::vector<model::SequenceSpan>> units,
                std::span<const std::size_t> sizes, std::size_t threads);
  /// As model::SpillT::take_tape.
  void take_tape(std::size_t block, const model::LoraTape& tape);
  /// Call it after all blocks.
  void add_to(privacy::LotAccumulator& lot, HeadGradients heads = no_heads()) const;

 private:
  std::span<const std::vector<model::SequenceSpan>> units_;
  std::span<const std::size_t> sizes_;
  std::size_t threads_;
  std::vector<double> squares_;    ///< [unit][layer]
  std::vector<Matrix> gradients_;  ///< for each layer (units, its size)
};

}  // namespace hippocrypt::federation
