#pragma once
// Counts and encodes the characters of UTF-8 text.

#include <algorithm>
#include <string>
#include <string_view>

namespace hippocrypt {

constexpr bool is_utf8_continuation(char c) {
  return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
}

inline std::size_t count_characters(std::string_view text) {
  return text.size() - static_cast<std::size_t>(std::ranges::count_if(text, is_utf8_continuation));
}

/// Returns the bytes of `code`, or those of U+FFFD if it is a surrogate or beyond Unicode.
inline std::string utf8_of(char32_t code) {
  if (code > 0x10FFFF || (code >= 0xD800 && code < 0xE000)) return "\uFFFD";
  if (code < 0x80) return {static_cast<char>(code)};
  std::string bytes(code < 0x800 ? 2 : code < 0x10000 ? 3 : 4, '\0');
  for (std::size_t i = bytes.size() - 1; i > 0; --i, code >>= 6) {
    bytes[i] = static_cast<char>(0x80 | (code & 0x3F));
  }
  bytes[0] = static_cast<char>((0xF00U >> bytes.size()) | code);
  return bytes;
}

}  // namespace hippocrypt
