#pragma once
// Counts, locates and encodes the characters of UTF-8 text.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt {

constexpr bool is_utf8_continuation(char c) {
  return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
}

inline std::size_t count_characters(std::string_view text) {
  return text.size() - static_cast<std::size_t>(std::ranges::count_if(text, is_utf8_continuation));
}

/// Returns the first byte of the character that holds the byte `at`, or the size beyond the text.
constexpr std::size_t character_start(std::string_view text, std::size_t at) {
  if (at >= text.size()) return text.size();
  while (at > 0 && is_utf8_continuation(text[at])) --at;
  return at;
}

/// Converts between the bytes and the characters of a text, which must outlive it.
class CharacterIndex {
 public:
  explicit CharacterIndex(std::string_view text) : text_{text} {
    for (std::size_t i = 0; i < text.size(); ++i) {
      if (!is_utf8_continuation(text[i])) starts_.push_back(i);
    }
  }

  std::size_t size() const { return starts_.size(); }
  /// Returns the first byte of a character, or the size of the text beyond its last.
  std::size_t byte_of(std::size_t character) const {
    return character < starts_.size() ? starts_[character] : text_.size();
  }
  std::size_t characters_before(std::size_t byte) const {
    return static_cast<std::size_t>(std::ranges::lower_bound(starts_, byte) - starts_.begin());
  }

  std::string_view at(std::size_t character) const { return part(character, character + 1); }
  /// Returns those of the characters [begin, end) that the text has.
  std::string_view part(std::size_t begin, std::size_t end) const {
    return text_.substr(byte_of(begin), byte_of(end) - byte_of(begin));
  }

 private:
  std::string_view text_;
  std::vector<std::size_t> starts_;
};

/// Returns the bytes of `code`, or those of U+FFFD if it is a surrogate or beyond Unicode.
std::string utf8_of(char32_t code);

}  // namespace hippocrypt
