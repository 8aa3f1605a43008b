#pragma once
// Internal to attention.cpp: which queries are worked on together, and which keys they see.

#include <algorithm>
#include <cstddef>

namespace hippocrypt::model::attention {

// One strip of the widest matrix kernel, and narrow enough to skip most of what a mask removes.
inline constexpr std::size_t tile_queries = 48;

/// Some neighbouring queries of one sequence. Keys are counted from the first that any of them
/// sees; queries begin at key `first`.
struct Tile {
  std::size_t column;  ///< of the first query, among the sequence's columns in this pass
  std::size_t hidden;  ///< tokens of the sequence that no query of the tile sees any more
  std::size_t first, count;
  std::size_t reach;  ///< tokens that a query sees, itself included; 0: all before it
  std::size_t ahead;  ///< later tokens that a query may see; 0 in a decoder
  std::size_t after;  ///< keys that follow the last query
  std::size_t keys() const { return first + count + after; }
  /// The queries [begin, end) see `key`.
  std::size_t begin(std::size_t key) const { return key - std::min(key, first + ahead); }
  std::size_t end(std::size_t key) const {
    return reach == 0 ? count : std::min(count, key + reach - std::min(key + reach, first));
  }
};

}  // namespace hippocrypt::model::attention
