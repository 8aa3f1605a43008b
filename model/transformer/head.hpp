#pragma once
// Embedding and output head. Internal to the transformer. Logits exist for a block of tokens at a
// time, never for all: (vocab, tokens) would be the largest matrix of the model.

#include <span>

#include "base/gemm/packed_matrix.hpp"
#include "base/matrix.hpp"
#include "model/core/batch.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/weights.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/transformer/transformer_options.hpp"

namespace hippocrypt::model {

/// Column t is row tokens[t] of the embedding (vocab, hidden): (hidden, tokens).
template <class T>
MatrixT<T> embed(ConstMatrixViewT<T> embedding, std::span<const std::uint32_t> tokens);

/// Embeddings as the first block takes them, in place; of their gradient the same.
template <class T>
void scale_embeddings(const ModelConfig& config, MatrixT<T>& x);

/// Returns the residual stream (hidden, tokens) before the batch's first block.
template <class T>
MatrixT<T> first_stream(const ModelConfig& config, const ClientWeightsT<T>& weights,
                        const Batch& batch, std::size_t threads);

/// gradient (vocab, hidden) += the columns of dx at the rows of their tokens.
template <class T>
void embed_backward(ConstMatrixViewT<T> dx, std::span<const std::uint32_t> tokens,
                    MatrixT<T>& gradient);

/// Where head_loss leaves gradients; null members are not wanted.
template <class T>
struct HeadSinksT {
  MatrixT<T>* dx = nullptr;     ///< (hidden, tokens), overwritten
  MatrixT<T>* dhead = nullptr;  ///< (vocab, hidden), added to; only together with dx
};

/// Faster ways to multiply by a head of floats.
struct HeadProducts {
  std::span<const PackedMatrix> packed = {};  ///< ClientWeights::packed_head, which comes first
  bool may_round = false;  ///< allows gemm_int16() for a large head, if this machine gains by it
};

/// Cross-entropy, nll[t] = log Σ_v e^logit[v, t] − logit[target, t], of the tokens whose weight is
/// not 0. head (vocab, hidden), x (hidden, tokens). The result does not depend on `threads`.
/// `output` changes the logits, and gets no gradient.
template <class T>
LossReportT<T> head_loss(ConstMatrixViewT<T> head, ConstMatrixViewT<T> x, const Batch& batch,
                         const HeadSinksT<T>& sinks, std::size_t threads = 1,
                         const HeadProducts& products = {}, const OutputRows& output = {});

/// head·x, (vocab, tokens).
template <class T>
MatrixT<T> head_logits(ConstMatrixViewT<T> head, ConstMatrixViewT<T> x, std::size_t threads = 1,
                       const HeadProducts& products = {});

/// Returns the logits (vocab, tokens) under an output adapter, which may be empty.
template <class T>
MatrixT<T> adapted_logits(const ClientWeightsT<T>& weights, ConstMatrixViewT<T> x,
                          std::size_t threads, const OutputRows& output) {
  MatrixT<T> logits = head_logits<T>(weights.head_table(), x, threads, {weights.packed_head});
  if constexpr (std::is_same_v<T, float>) add_output_logits(output, x, logits.view());
  return logits;
}

/// Returns the output adapter of `adapter`, which may be null. Only adapters of floats can have
/// one.
template <class T>
OutputRows output_of(const LoraAdapterT<T>* adapter) {
  if constexpr (std::is_same_v<T, float>) return output_rows_of(adapter);
  HIPPOCRYPT_CHECK(adapter == nullptr || !adapter->config().has_output());
  return {};
}

}  // namespace hippocrypt::model
