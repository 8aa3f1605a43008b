#pragma once
// Where a quotation from a text may begin and end.

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

#include "base/characters.hpp"
#include "base/text.hpp"

namespace hippocrypt {

/// Returns the first character of `text`, which is UTF-8 and not empty.
constexpr char32_t first_code_point(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  if (lead < 0xC0) return lead;
  const std::size_t size = lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
  char32_t code = lead & (0x7FU >> size);
  for (const char c : text.substr(1, size - 1)) {
    code = code << 6U | (static_cast<unsigned char>(c) & 0x3FU);
  }
  return code;
}

/// Returns whether `text` begins with a digit, or with a letter of a script that puts spaces round
/// its words. Korean does not count, as it attaches particles to them.
inline bool begins_with_word_character(std::string_view text) {
  using Range = std::pair<char32_t, char32_t>;
  // These are the punctuation of Latin-1, Arabic and Indian scripts; Thai to Myanmar, Ogham's space
  // and Khmer; and symbols, East Asian scripts and emoji.
  constexpr std::array others{Range{0x80, 0xB4},     Range{0xB6, 0xBF},      Range{0xD7, 0xD7},
                              Range{0xF7, 0xF7},     Range{0x60C, 0x60C},    Range{0x61B, 0x61F},
                              Range{0x6D4, 0x6D4},   Range{0x964, 0x965},    Range{0xE00, 0x109F},
                              Range{0x1680, 0x1680}, Range{0x1780, 0x17FF},  Range{0x2000, 0xFAFF},
                              Range{0xFE00, 0xFE6F}, Range{0xFEFF, 0x10FFFF}};
  const char32_t code = first_code_point(text);
  return is_alnum(text.front()) && std::ranges::none_of(others, [code](const auto& range) {
           return code >= range.first && code <= range.second;
         });
}

/// Returns whether byte `at` of `text` is outside every word and number. A hyphen divides words,
/// and "75mg" is two, but "B12" and "2.5" are one.
inline bool is_word_boundary(std::string_view text, std::size_t at) {
  if (at == 0 || at >= text.size()) return true;
  if (is_utf8_continuation(text[at])) return false;
  const auto is_decimal_mark = [text](std::size_t i) {
    return (text[i] == '.' || text[i] == ',') && i > 0 && i + 1 < text.size() &&
           is_digit(text[i - 1]) && is_digit(text[i + 1]);
  };
  if (is_decimal_mark(at - 1) || is_decimal_mark(at)) return false;
  std::size_t before = at - 1;
  while (before > 0 && at - before < 4 && is_utf8_continuation(text[before])) --before;
  if (!begins_with_word_character(text.substr(before))) return true;
  if (!begins_with_word_character(text.substr(at))) return true;
  if (!is_digit(text[before]) || is_digit(text[at])) return false;
  while (before > 0 && is_digit(text[before - 1])) --before;
  return before == 0 || !is_letter(text[before - 1]);
}

}  // namespace hippocrypt
