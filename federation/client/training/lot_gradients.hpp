#pragma once
// From the tape of one pass to the clipped sum of its units.

#include <cstddef>
#include <span>
#include <vector>

#include "base/sealed_file.hpp"
#include "model/lora/lora_tape.hpp"
#include "privacy/dp_sgd/clipping.hpp"

namespace hippocrypt::federation {

/// Says where the sequences of each unit lie in a micro-batch.
using UnitSpans = std::span<const std::vector<model::SequenceSpan>>;

/// Holds a row for each unit: the gradient of a head that is trained beside LoRA, which is the last
/// layer of the sum. Without such a head it has no columns.
struct HeadGradients {
  ConstMatrixView values = {nullptr, 0, 0};
  bool is_separate = false;  ///< as privacy::UnitGradients::is_last_layer_separate
};

/// Adds every unit's clipped gradient to `lot`, whose layers are those of the tape
/// (model::layer_sizes). Norms first, then each layer of each unit once more, scaled: no unit's
/// whole gradient is ever in memory. `weights` are those of privacy::UnitGradients.
void add_units(const model::LoraTape& tape, UnitSpans units, privacy::LotAccumulator& lot,
               std::size_t threads, HeadGradients heads = {}, std::span<const double> weights = {});

/// Does the same, with the same result, from one block's tape at a time. Each gradient is computed
/// once, while the tape is still in the cache, and is kept until its norm is known.
class LayerGradients {
 public:
  /// Without a `file`, the gradients stay in memory. Everything passed must outlive the object.
  LayerGradients(UnitSpans units, privacy::LotAccumulator& sum, SealedFile* file,
                 std::size_t threads);
  /// As model::SpillT::take_tape. Errors: io.
  Status take_tape(std::size_t block, const model::LoraTape& tape);
  /// Call it after all blocks. Errors: io, after which the sum must be dropped.
  Status add_to_sum(HeadGradients heads, std::span<const double> weights = {});

 private:
  Status take_layer(std::size_t layer, const model::LoraTape& tape, std::size_t target);

  UnitSpans units_;
  privacy::LotAccumulator& sum_;
  SealedFile* file_;
  std::size_t threads_;
  std::vector<double> squares_;        ///< [unit][layer]
  std::vector<std::uint64_t> places_;  ///< likewise, in the file
  std::vector<Matrix> gradients_;      ///< for each layer (units, its size), without a file
};

}  // namespace hippocrypt::federation
