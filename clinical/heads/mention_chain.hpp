#pragma once
// The probabilities of one kind's mentions: a linear-chain CRF without learned transitions.
//
// A mention scores `first` of its first word, `inside` of each word and `last` of its last word.
// The probability of a set of mentions that do not overlap is proportional to the exponential of
// the sum of their scores.

#include <span>
#include <vector>

#include "clinical/heads/tag_paths.hpp"

namespace hippocrypt::task {

struct ChainWord {
  float inside = 0, first = 0, last = 0;
  bool opens_window = false;  ///< No mention has both this word and the one before it.
};

class MentionChain {
 public:
  /// Runs the forward and the backward pass. Scores must be within `largest_score` of 0.
  explicit MentionChain(std::span<const ChainWord> words);
  static constexpr float largest_score = 30;

  /// Holds the probabilities that a word is in a mention, begins one and ends one.
  struct Marginals {
    double inside = 0, first = 0, last = 0;
  };
  const Marginals& operator[](std::size_t word) const { return words_[word]; }

  /// Returns the logarithm of the sum over all sets of mentions.
  double log_partition() const { return log_partition_; }

  /// Returns every mention that has at least this probability. They may overlap.
  std::vector<TaggedRun> likely_mentions(double least) const;

 private:
  std::vector<Marginals> words_;
  double log_partition_ = 0;
};

}  // namespace hippocrypt::task
