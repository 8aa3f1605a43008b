#pragma once
// Holds text whose characters remember where they came from while it is normalised.

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::model {

/// A byte that is not UTF-8 is kept as a character of this code plus its value.
inline constexpr char32_t first_stray_byte = 0x110000;

struct TracedCharacter {
  char32_t code = 0;
  std::uint32_t begin = 0, end = 0;  ///< bytes of the original text
};
using TracedText = std::vector<TracedCharacter>;
using TracedView = std::span<const TracedCharacter>;

/// Decodes `text`, which begins at byte `offset` of the original.
TracedText trace_text(std::string_view text, std::size_t offset = 0);

/// Appends the bytes of a character.
void append_code(char32_t code, std::string& out);

/// The bytes of a traced text.
struct SpelledText {
  std::string bytes;
  std::vector<std::uint32_t> character;  ///< the position of each byte's character, then the count

  void assign(TracedView text);
};

/// A character of a rewritten text, which takes the place of so many old ones.
struct Rewritten {
  char32_t code = 0;
  std::uint32_t replaces = 1;
};

/// Gives each new character the origin of the first one that it replaces, or else of the one
/// before. Hugging Face's tokenizers does the same, so origins stay in order when marks are sorted.
TracedText retrace(TracedView old, std::span<const Rewritten> rewritten);

/// Looks a character up in a list of character_tables.hpp.
inline bool is_among(std::span<const char32_t> edges, char32_t code) {
  return (std::upper_bound(edges.begin(), edges.end(), code) - edges.begin()) % 2 == 1;
}

constexpr bool is_white_space(char32_t c) {
  if (c < 0x80) return c == ' ' || (c >= '\t' && c <= '\r');
  return c == 0x85 || c == 0xA0 || c == 0x1680 || (c >= 0x2000 && c <= 0x200A) || c == 0x2028 ||
         c == 0x2029 || c == 0x202F || c == 0x205F || c == 0x3000;
}

}  // namespace hippocrypt::model
