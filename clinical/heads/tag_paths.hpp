#pragma once
// Decodes the tags of one kind. A sequence of tags is valid if every I follows a B or an I, and its
// probability is proportional to the product of its tags' weights.

#include "clinical/heads/head_loss.hpp"

namespace hippocrypt::task {

struct TaggedRun {
  std::size_t begin = 0, end = 0;  ///< words
  double probability = 0;          ///< of all valid sequences that have exactly this mention
};

/// Returns the mentions of the likeliest valid sequence, in order. O must be possible everywhere.
/// A B directly behind a mention has its weight multiplied by `adjacent`.
std::vector<TaggedRun> likeliest_mentions(std::span<const TagProbabilities> words, double adjacent);

}  // namespace hippocrypt::task
