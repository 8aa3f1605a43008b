#pragma once
// The outputs that a head for whole mentions has for each kind (clinical/heads/mention_loss.hpp).
// Stored heads and python/adapter/mentions.py depend on these numbers, so they never change.

#include <array>
#include <cstddef>

namespace hippocrypt::task {

/// A word has an output for being in a mention, which is called I-KIND. The others are for being
/// its first word, its last word, the word before it and the word after it.
inline constexpr std::array mention_edges{"first", "last", "previous", "next"};
inline constexpr std::size_t outputs_of_kind = 1 + mention_edges.size();

/// The outputs for edges are stored with this offset, so that other software, which takes a word's
/// largest output for its tag, passes over them.
inline constexpr float edge_offset = -48;

}  // namespace hippocrypt::task
