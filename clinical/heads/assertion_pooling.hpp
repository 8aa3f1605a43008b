// Pools the outputs of a mention's words, and of those around it, into the logit of an assertion.
// Stored heads and python/adapter/mentions.py depend on these rules, so they never change.
#pragma once

#include <vector>

#include "base/matrix.hpp"

namespace hippocrypt::task {

/// Holds rows of words. The mention lies within the sentence.
struct MentionRows {
  std::size_t sentence_begin = 0, begin = 0, end = 0, sentence_end = 0;
};

/// Holds the derivative of a logit with respect to one output.
struct OutputSlope {
  std::size_t row = 0, zone = 0;
  float slope = 0;
};

struct PooledLogit {
  float logit = 0;
  std::vector<OutputSlope> slopes = {};
};

// Both take one assertion's outputs (words, assertion_zones).

/// Weighs each word by its distance from the mention. Heads that tag single words do so.
PooledLogit pool_by_distance(ConstMatrixView outputs, MentionRows rows);

/// Adds the probabilities that a cue's scope reaches the mention from either side. A word with a
/// high output opens a scope, one with a low output closes it, and no distance weakens it.
PooledLogit pool_by_scope(ConstMatrixView outputs, MentionRows rows);

}  // namespace hippocrypt::task
