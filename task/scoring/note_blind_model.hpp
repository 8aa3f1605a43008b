#pragma once
// A baseline for the loss of answers: an n-gram model that has seen the training answers, but no
// input. A decoder that has learned only the form of its answers does no better.

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "task/sequences/token_sequence.hpp"

namespace hippocrypt::task {

/// Interpolates contexts of up to three tokens, with the weights of Witten and Bell (1991).
class NoteBlindModel {
 public:
  explicit NoteBlindModel(std::size_t vocabulary) : vocabulary_{vocabulary} {}

  /// Counts the sequence's learned tokens, until the model has 200,000 of them.
  void learn(const TokenSequence& sequence);
  /// Returns the loss of each learned token, in nats.
  std::vector<float> losses(const TokenSequence& sequence) const;

 private:
  struct Context {
    std::uint32_t tokens = 0, distinct_tokens = 0;  ///< that have followed it
  };

  std::size_t vocabulary_, learned_tokens_ = 0;
  /// The keys of both are hashes of token sequences.
  std::unordered_map<std::uint64_t, Context> contexts_;
  std::unordered_map<std::uint64_t, std::uint32_t> continuations_;
};

}  // namespace hippocrypt::task
