#pragma once
// Embedding and output head. Internal to the transformer. Logits exist for a block of tokens at a
// time, never for all: (vocab, tokens) would be the largest matrix of the model.

#include <span>

#include "base/gemm/packed_matrix.hpp"
#include "base/matrix.hpp"
#include "model/core/batch.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/weights.hpp"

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
template <class T>
LossReportT<T> head_loss(ConstMatrixViewT<T> head, ConstMatrixViewT<T> x, const Batch& batch,
                         const HeadSinksT<T>& sinks, std::size_t threads = 1,
                         const HeadProducts& products = {});

/// head·x, (vocab, tokens).
template <class T>
MatrixT<T> head_logits(ConstMatrixViewT<T> head, ConstMatrixViewT<T> x, std::size_t threads = 1,
                       const HeadProducts& products = {});

/// head_loss() with logits from the oracle, which is asked for those of every token, weighted or
/// not: what is sent says nothing about the batch. `head` serves the gradients, which stay here.
/// Errors: the oracle's; mismatch (an answer of the wrong shape).
template <class T>
Result<LossReportT<T>> blind_head_loss(LinearOracleT<T>& oracle, ConstMatrixViewT<T> head,
                                       ConstMatrixViewT<T> x, const Batch& batch,
                                       const HeadSinksT<T>& sinks, std::size_t threads = 1);

/// (vocab, tokens) from the oracle. Errors: the same.
template <class T>
Result<MatrixT<T>> blind_head_logits(LinearOracleT<T>& oracle, std::size_t vocab,
                                     ConstMatrixViewT<T> x);

}  // namespace hippocrypt::model
