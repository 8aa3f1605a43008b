#pragma once
// A forward pass that shows what the inputs of each frozen matrix are like.

#include <array>
#include <cstddef>

#include "hippocrypt/result.hpp"
#include "model/core/batch.hpp"
#include "model/core/ops.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// The input (features, tokens) of each matrix of a layer.
using BlockInputs = std::array<Matrix, linear_group_count>;

/// The tokens that a tokenizer puts around every text, such as [CLS] and [SEP].
struct SequenceFrame {
  std::vector<std::uint32_t> prefix = {}, suffix = {};
};

/// Returns random tokens that stand in for an encoder's text. They need the frame, since BERT's
/// largest activations are those of [SEP].
Batch encoder_sample(const ModelConfig& config, const SequenceFrame& frame);

/// Goes one layer at a time, so the model needs only that layer's matrices in memory.
class SamplePass {
 public:
  /// `model` must have its embedding, and must outlive the calls of next_block().
  SamplePass(const Model& model, Batch batch, std::size_t threads);

  /// Computes the next layer in float32, from the first on. Errors: not_finite.
  Result<BlockInputs> next_block();
  /// Computes it with `oracle` instead. Errors: the oracle's.
  Result<BlockInputs> next_block(LinearOracle& oracle);
  /// Returns the input of the output head, after the last layer. Errors: not_finite.
  Result<Matrix> head_input(const Model& model) const;

 private:
  const Model& model_;
  std::size_t threads_, block_ = 0;
  Batch batch_;
  Matrix stream_;
};

}  // namespace hippocrypt::model
