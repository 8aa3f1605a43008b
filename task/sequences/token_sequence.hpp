#pragma once
// The tokens that a model reads in training, and what it learns to predict from them.

#include <vector>
#include "base/sha256.hpp"
#include "model/core/batch.hpp"

namespace hippocrypt::task {

struct TokenSequence {
  std::vector<std::uint32_t> tokens;
  /// As long: whether the loss counts how well the token is predicted. Never set at the first.
  std::vector<bool> learned;
  /// Over patient, note and tokens: tells the sequence from all others, equal texts included.
  Hash256 identity = {};
  /// Holds, for each token, what is to be predicted in its place; empty: the tokens themselves.
  std::vector<std::uint32_t> targets = {};

  std::size_t size() const { return tokens.size(); }
  /// Tokens that are learned.
  std::size_t predicted() const;
};

/// Appends them to `batch` with `weight` on every learned token; says where they lie.
std::vector<model::SequenceSpan> append_sequences(model::Batch& batch,
                                                  const std::vector<TokenSequence>& sequences,
                                                  float weight);
/// Total learned tokens in `sequences`.
std::size_t predicted_tokens(const std::vector<TokenSequence>& sequences);

}  // namespace hippocrypt::task
