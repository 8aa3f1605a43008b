#pragma once
// What training an output adapter needs of a decoder's forward pass. For each token of an answer,
// that is the last hidden state and a summary of the base model's prediction. With the summary, a
// step can treat all tokens that are not selected as one class, without the whole vocabulary.

#include <span>

#include "model/transformer/transformer.hpp"

namespace hippocrypt::model {

/// Describes the floats that follow the hidden state in a row.
struct PredictionSummary {
  static constexpr std::size_t likeliest = 15;
  static constexpr std::size_t log_sum = 0;       ///< log Σ e^logit over the vocabulary
  static constexpr std::size_t target_logit = 1;  ///< of the token that is to be predicted
  static constexpr std::size_t tokens = 2;        ///< the IDs of the likeliest tokens
  static constexpr std::size_t logits = tokens + likeliest;  ///< and their logits
  static constexpr std::size_t size = logits + likeliest;
  static constexpr std::size_t stored_values = 2 * size;  ///< of 16 bits, in a file
};

/// A decoder as a hospital computes it. The references must outlive the object.
struct AnswerModel {
  const ModelConfig& config;
  const ClientWeights& weights;
  LinearOracle& oracle;  ///< If it has an engine, that must be a DecodingEngine.
  TransformerOptions options;

  /// Returns a row (hidden + PredictionSummary::size) for each token whose loss has a weight. Only
  /// the LoRA part of `adapter` acts. No sequence's bits depend on the others. Errors: those of
  /// Transformer::hidden.
  Result<Matrix> answer_states(const Batch& batch, const LoraAdapter& adapter) const;

  /// Returns the base model's rows (tokens, hidden + 1) of the output matrix, each of which ends
  /// with its bias. Errors: the engine's.
  Result<Matrix> output_matrix_rows(std::span<const std::uint32_t> tokens) const;
};

}  // namespace hippocrypt::model
