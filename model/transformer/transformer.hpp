#pragma once
// A Llama-family decoder or a BERT-like encoder whose products with the frozen matrices come from a
// LinearOracle. Embedding, norms, biases, head and adapters are local. An encoder predicts no
// tokens, so its losses and logits are refused as unsupported.

#include <cstddef>
#include <cstdint>

#include "base/matrix.hpp"
#include "base/sealed_file.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/batch.hpp"
#include "model/core/config.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/weights.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/lora/lora_tape.hpp"
#include "model/transformer/transformer_options.hpp"

namespace hippocrypt::model {

/// What one forward and backward leaves: the losses, and the tape for unit_gradient().
template <class T>
struct StepT {
  LossReportT<T> report;
  LoraTapeT<T> tape;
};
using Step = StepT<float>;

/// Keeps no more than one block's tape in memory, and with a file one block's activations.
template <class T>
struct SpillT {
  SealedFile* file;  ///< takes the activations, unless it is null
  /// Takes the tape of a single block, which is then dropped. Blocks count from the adapter's
  /// first.
  std::function<Status(std::size_t block, const LoraTapeT<T>& tape)> take_tape;
};

enum class LogitPositions : std::uint8_t {
  all,  ///< one column a token
  last  ///< one column a sequence: its last token
};

/// Not thread-safe with respect to the oracle; use one transformer a thread otherwise.
template <class T>
class TransformerT {
 public:
  /// Everything passed must outlive the transformer. The weights must fit the config
  /// (check_weights()). If the oracle has an engine, they are empty, and only evaluate() or an
  /// encoder's hidden() of all layers may be called.
  TransformerT(const ModelConfig& config, const ClientWeightsT<T>& weights,
               LinearOracleT<T>& oracle, TransformerOptions options = {});

  /// Losses without gradients; 4 forward products a block. adapter null: the base model.
  /// Errors, here and below: check_batch()'s, the oracle's, mismatch (an answer of the wrong
  /// shape).
  Result<LossReportT<T>> evaluate(const Batch& batch, const LoraAdapterT<T>* adapter) const;

  /// Losses and LoRA tape. Traffic is constant by construction: 4 forward products a block, 4
  /// backward products for each adapted block but 3 for the first, below which no gradient is
  /// needed, whatever the batch holds (dummies and zero weights included).
  /// With Backprop::top_gradient there are no backward products.
  /// The losses may be NaN when the model has diverged; clipping deals with that per unit.
  /// With `spill` the tape that is returned has no blocks.
  Result<StepT<T>> forward_backward(const Batch& batch, const LoraAdapterT<T>& adapter,
                                    Trainable trainable, Backprop backprop = Backprop::exact,
                                    const SpillT<T>* spill = nullptr) const;

  /// For pretraining, without adapters: adds the gradient of Σ weight·nll with respect to
  /// embedding, norms and head to `gradient`; the oracle collects that of its own matrices. All 4
  /// backward products of every block.
  Result<LossReportT<T>> forward_backward_weights(const Batch& batch,
                                                  ClientWeightsT<T>& gradient) const;

  /// (vocab, tokens) or (vocab, sequences). For tests and generation: (vocab, tokens) is large.
  Result<MatrixT<T>> logits(const Batch& batch, const LoraAdapterT<T>* adapter,
                            LogitPositions positions) const;

  /// The residual stream (hidden, tokens) after the first `blocks` blocks (0: the embedded tokens);
  /// after all of them it is taken behind the final norm, as the head sees it. Under an adapter
  /// with a head, the model ends at that head's layer. An encoder with a thread-safe backend gives
  /// each thread some sequences at a time, so it is fastest with a few thousand tokens for each
  /// thread. No sequence's bits depend on the others.
  Result<MatrixT<T>> hidden(const Batch& batch, const LoraAdapterT<T>* adapter,
                            std::size_t blocks) const;

  /// Takes a layer's input (hidden, tokens), and its [keys; values] as PromptPrefix has them.
  using LayerSink =
      std::function<void(std::size_t block, ConstMatrixViewT<T> input, ConstMatrixViewT<T> layer)>;
  /// Takes the batch through a decoder's layers below `blocks`, and returns the residual stream.
  Result<MatrixT<T>> keys_and_values(const Batch& batch, const LoraAdapterT<T>* adapter,
                                     std::size_t blocks, const LayerSink& sink) const;

  /// Takes the prefix through the layers below `blocks` that it lacks, without padding. An
  /// activated adapter leaves it unchanged. With an engine, which gets the prefix as tokens,
  /// nothing is computed.
  Result<PromptPrefix> extend_prefix(PromptPrefix prefix, const LoraAdapterT<T>* adapter,
                                     std::size_t blocks) const;

  /// Takes hidden() of all blocks, and returns the gradient of a loss with respect to it.
  using HiddenGradient = std::function<Result<MatrixT<T>>(const MatrixT<T>& hidden)>;
  /// Does what forward_backward() does, for the caller's own loss. Errors: also the caller's.
  Result<LoraTapeT<T>> backward_from_hidden(const Batch& batch, const LoraAdapterT<T>& adapter,
                                            Trainable trainable, const HiddenGradient& gradient,
                                            Backprop backprop = Backprop::exact,
                                            const SpillT<T>* spill = nullptr) const;

 private:
  struct Pass;
  void check_adapter(const LoraAdapterT<T>& adapter) const;
  LossReportT<T> loss(const MatrixT<T>& h, const Batch& batch, const LoraAdapterT<T>* adapter,
                      MatrixT<T>* dh, MatrixT<T>* dhead) const;

  const ModelConfig& config_;
  const ClientWeightsT<T>& weights_;
  LinearOracleT<T>& oracle_;
  TransformerOptions options_;
};
using Transformer = TransformerT<float>;

}  // namespace hippocrypt::model
