#pragma once
// Hands the passes of Transformer and Decoder to an engine that holds the whole model.

#include <memory>
#include <span>
#include <vector>

#include "hippocrypt/gradient_engine.hpp"
#include "model/core/batch.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/transformer/decoder.hpp"

namespace hippocrypt::model {

/// An engine in another process.
class WorkerEngine : public GradientEngine {
 public:
  /// Returns the error that has ended the engine, if any.
  virtual Status status() const = 0;
  /// Identifies the weights and their precision.
  virtual Hash256 identity() const = 0;
};

/// An engine that can also continue sequences.
class DecodingEngine : public WorkerEngine {
 public:
  /// Adds the tokens to their caches. Returns for each sequence the logits after its last token, or
  /// with `scores` the losses of its new tokens but the first.
  virtual Result<std::vector<std::vector<float>>> advance(const LoraValues& adapter,
                                                          std::span<const Continuation> next,
                                                          bool scores) = 0;
  /// From now on, no gradient passes through these tokens where a sequence begins with them.
  virtual void detach_prefix(const std::vector<std::uint32_t>& tokens) = 0;
  /// These fill `rows` with what the functions of AnswerModel return.
  virtual Status answer_states(const LoraValues& adapter, const WeightedTokens& sequence,
                               std::span<float> rows) = 0;
  virtual Status output_matrix_rows(std::span<const std::uint32_t> tokens,
                                    std::span<float> rows) = 0;
};

/// `engine` must be a DecodingEngine.
DecodingEngine& as_decoding(GradientEngine& engine);

/// Returns a view of `adapter`, which may be null. A core is trained through the gradient of B.
LoraValues lora_values(const LoraAdapter* adapter, Trainable trainable = Trainable::b_only);

/// Returns the sequence after the batch's prefix, whose tokens have no weight.
WeightedTokens weighted_tokens(const Batch& batch, const SequenceSpan& span);

/// Does what Transformer::evaluate does. Errors: the engine's; mismatch (a wrong length).
Result<LossReport> engine_losses(GradientEngine& engine, const Batch& batch,
                                 const LoraAdapter* adapter);

/// These do what Decoder::advance and Decoder::score do. `engine` must be a DecodingEngine.
Result<Matrix> engine_logits(GradientEngine& engine, std::span<const Continuation> next,
                             const LoraAdapter* adapter);
Result<std::vector<std::vector<float>>> engine_scores(GradientEngine& engine,
                                                      std::span<const Continuation> next,
                                                      const LoraAdapter* adapter);

}  // namespace hippocrypt::model
