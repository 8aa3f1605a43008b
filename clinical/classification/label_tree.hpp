#pragma once
// Arranges the token sequences of labels as a trie. A model needs to be asked only where it
// branches.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

/// A place where labels that began alike continue with different tokens.
struct LabelBranch {
  std::size_t kept = 0;  ///< tokens from the root to the branch above this one
  TokenIds path = {};    ///< the tokens from there to this one
  TokenIds next = {};    ///< the tokens to choose from, in the order of their first labels
  std::vector<std::vector<std::size_t>> labels = {};  ///< that each of `next` leads to
};

/// Returns the branches of two or more sequences in depth-first order, so that the `kept` tokens of
/// a branch begin the tokens of the one before it. Errors: invalid_config (one sequence begins
/// another; the message uses `names`).
Result<std::vector<LabelBranch>> label_branches(std::span<const TokenIds> sequences,
                                                std::span<const std::string> names);

}  // namespace hippocrypt::task
