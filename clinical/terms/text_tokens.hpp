// Divides a text into the words and signs by which it is compared with a list of terms.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "task/notes/fact_place.hpp"

namespace hippocrypt::task {

// Says what stands between a token and the one before it.
enum class TokenGap : std::uint8_t {
  plain,
  none,    // Both are parts of one word, as in "HER2".
  wide,    // It is more than a space or a hyphen, and so may end a cell or a line.
  divided  // A hyphen ends the line.
};

struct TextToken {
  notes::TextPlace place;
  // It is the same whatever the case, accents, number and British spelling.
  std::uint64_t key = 0;
  TokenGap gap = TokenGap::plain;
};

// Returns runs of letters, numbers and single signs. Hyphens within a word and apostrophes only
// divide, and a possessive belongs to its word.
std::vector<TextToken> text_tokens(std::string_view text);

// Does the same, but "non" is a token without a hyphen however it is spaced, and the scripts that
// have no spaces are divided into characters, or into runs of katakana.
std::vector<TextToken> refined_tokens(std::string_view text);

bool is_dash(const TextToken& token);

// Returns the key of a run of letters, which may be divided by a hyphen and a line break.
std::uint64_t key_of_letters(std::string_view letters);

}  // namespace hippocrypt::task
