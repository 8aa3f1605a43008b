#pragma once
// Sequences packed side by side into one run of tokens, and the losses that come of them.

#include <cstddef>
#include <cstdint>
#include <vector>

#include <algorithm>
#include <functional>
#include <memory>
#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"
#include "model/core/int16_rows.hpp"
#include "model/core/numeric.hpp"

namespace hippocrypt::model {

/// Tokens [begin, begin + count) of a batch.
struct SequenceSpan {
  std::size_t begin = 0;
  std::size_t count = 0;
  std::size_t past = 0;  ///< tokens of the sequence before these, whose keys a cache holds
  friend bool operator==(const SequenceSpan&, const SequenceSpan&) = default;
};

/// Holds public tokens that stand before every sequence of a batch, and what the first layers have
/// made of them. No gradient passes through them.
struct PromptPrefix {
  std::vector<std::uint32_t> tokens;
  /// Has [keys; values] (2·kv_width, tokens) for each computed layer, after the rotary embedding.
  /// The matrices of layers that batches skip may be empty.
  std::vector<Matrix> layers = {};
  Matrix stream = {};  ///< is the output of those layers (hidden, tokens)
};

/// Stands for the tokens of one sequence that lie between the prefix and those in the batch. No
/// gradient passes through them.
struct PastInput {
  using Layer = std::shared_ptr<const Int16Rows>;

  std::size_t tokens = 0;
  /// Returns their [keys; values] in one layer, as PromptPrefix has them. Several threads may call
  /// it. Errors: io.
  std::function<Result<Layer>(std::size_t block)> layer = {};
};

/// Tokens outside every sequence are dummies: they cost a column in every product and touch
/// nothing else.
struct Batch {
  std::vector<std::uint32_t> tokens;
  std::vector<SequenceSpan> sequences;  ///< in order, disjoint; positions restart at 0 in each
  /// loss_weight[t] is the weight of predicting target(t) at position t: 0 at the last token of a
  /// sequence and at dummies.
  std::vector<float> loss_weight;
  /// (hidden, tokens): what stands in for the tokens' embeddings, such as these with noise on them;
  /// empty: the embeddings. The tokens are still what is predicted.
  Matrix inputs = {};
  /// Above 0, `inputs` is the residual stream before this block, and the blocks below are skipped.
  std::size_t first_block = 0;
  /// The head also works on tokens of weight 0, so that its time does not show how many are
  /// learned. It changes no result.
  bool head_takes_all = false;
  /// Holds what the first positions predict. All later ones predict their next token.
  std::vector<std::uint32_t> targets = {};
  /// Unless it is null, every sequence continues it. It must have the layers that the batch passes.
  std::shared_ptr<const PromptPrefix> prefix = {};
  /// Unless it is empty, each sequence has one, which must have the layers that the batch passes.
  std::vector<PastInput> past_inputs = {};
  /// Marks the first tokens of sequences, which an activated adapter leaves unchanged. It may end
  /// before the tokens do.
  std::vector<std::uint8_t> is_input = {};

  std::size_t prefix_tokens() const { return prefix ? prefix->tokens.size() : 0; }
  /// Returns the position of the first token that a sequence has in this batch.
  std::size_t past_tokens(std::size_t sequence) const {
    return prefix_tokens() + (past_inputs.empty() ? 0 : past_inputs.at(sequence).tokens);
  }
  std::uint32_t target(std::size_t t) const {
    return t < targets.size() ? targets[t] : tokens[std::min(t + 1, tokens.size() - 1)];
  }
};

/// Errors: out_of_range (a token outside the vocabulary, a sequence that is empty, out of order or
/// beyond the tokens), limit_exceeded (a sequence longer than max_context), mismatch (loss weights
/// that do not fit the tokens, or where nothing can be predicted; inputs of another shape),
/// not_finite (a loss weight).
Status check_batch(const Batch& batch, const ModelConfig& config);

/// Appends a sequence with the given weight at every position that has a next token.
void append_sequence(Batch& batch, const std::vector<std::uint32_t>& tokens, float weight);

/// The same with the weight only where the next token is one that is learned. learned (tokens);
/// its first entry does not matter, as nothing predicts the first token.
void append_sequence(Batch& batch, const std::vector<std::uint32_t>& tokens,
                     const std::vector<bool>& learned, float weight);

/// Marks `count` tokens from `begin` on in Batch::is_input, which must not reach them yet.
void mark_input(Batch& batch, std::size_t begin, std::size_t count);

/// Appends a few dummies, so that the rows of activations begin at cache lines. A batch with
/// inputs, or of a few tokens, stays as it is.
void align_tokens(Batch& batch);

/// Losses of one batch.
template <class T>
struct LossReportT {
  std::vector<T> nll;         ///< per token, in nats; 0 where the weight is 0
  WideT<T> weighted_nll{};    ///< Σ weight·nll
  double weight = 0.0;        ///< Σ weight
  std::size_t predicted = 0;  ///< tokens whose weight is not 0
};
using LossReport = LossReportT<float>;

}  // namespace hippocrypt::model
