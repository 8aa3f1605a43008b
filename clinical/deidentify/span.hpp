#pragma once
// A stretch of text that identifies somebody, and what it costs to find it.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "clinical/deidentify/category.hpp"

namespace hippocrypt::privacy {

/// Bytes [begin, end) of the text.
struct Span {
  std::size_t begin = 0;
  std::size_t end = 0;
  Category category = Category::other;
  double score = 0;            ///< from 0 to 1
  std::string_view rule = {};  ///< which found it; a literal

  std::size_t size() const { return end - begin; }
};

/// What the search of one text cost, the same on every machine.
struct WorkCount {
  std::uint64_t bytes = 0;  ///< given to the rules
  std::uint64_t normalized_bytes = 0;
  std::uint64_t regex_calls = 0;
  std::uint64_t regex_bytes = 0;  ///< that automata walked over, look-ahead not counted
  std::uint64_t token_steps = 0;  ///< tokens looked at, over all passes

  WorkCount& operator+=(const WorkCount& other) {
    bytes += other.bytes;
    normalized_bytes += other.normalized_bytes;
    regex_calls += other.regex_calls;
    regex_bytes += other.regex_bytes;
    token_steps += other.token_steps;
    return *this;
  }
};

}  // namespace hippocrypt::privacy
