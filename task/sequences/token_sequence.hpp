#pragma once
// The tokens that a model reads in training, and what it learns to predict from them.

#include <memory>
#include <vector>
#include "base/sha256.hpp"
#include "model/core/batch.hpp"
#include "model/lora/sentence_selector.hpp"

namespace hippocrypt::task {

struct NameMatches;

struct TokenRange {
  std::uint32_t begin = 0, count = 0;
  bool operator==(const TokenRange&) const = default;
};

struct TokenSequence {
  std::vector<std::uint32_t> tokens;
  /// As long: whether the loss counts how well the token is predicted. Never set at the first.
  std::vector<bool> learned;
  /// Over patient, note and tokens: tells the sequence from all others, equal texts included.
  Hash256 identity = {};
  /// Holds, for each token, what is to be predicted in its place; empty: the tokens themselves.
  std::vector<std::uint32_t> targets = {};

  // A sequence for an encoder's head learns no token, but has these (task/heads/head.hpp).

  /// Holds the words that are tagged, or for labels one range of all tokens. A decoder with an
  /// output adapter has a row at each position that predicts a learned token.
  std::vector<TokenRange> rows = {};
  std::vector<std::uint8_t> row_targets = {};  ///< (rows, kinds or labels)
  std::uint64_t document = 0;                  ///< is the same in all windows of a note or case
  /// With name features, all windows of a case share what its text has.
  std::shared_ptr<const NameMatches> matches = {};

  /// An activated adapter leaves so many first tokens unchanged. It is 0 for a plain adapter.
  std::size_t input_tokens = 0;
  /// Holds the input's sentences if a selector is trained.
  model::LabelledInput labelled_input = {};

  std::size_t size() const { return tokens.size(); }
  std::size_t adapted_tokens() const { return size() - input_tokens; }
  /// Returns the sequence without its input_tokens.
  TokenSequence adapted_part() const;
  /// Returns the tokens that are learned, or the rows of a head.
  std::size_t predicted() const;
};

/// Appends them to `batch` with `weight` on every learned token; says where they lie.
std::vector<model::SequenceSpan> append_sequences(model::Batch& batch,
                                                  const std::vector<TokenSequence>& sequences,
                                                  float weight);
/// Total learned tokens in `sequences`.
std::size_t predicted_tokens(const std::vector<TokenSequence>& sequences);

}  // namespace hippocrypt::task
