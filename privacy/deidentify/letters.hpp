#pragma once

#include <string>
#include <string_view>

namespace hippocrypt::privacy {

// Of ASCII, whatever the locale; each byte of another script's letter counts as a letter.
constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
constexpr bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
constexpr bool is_letter(char c) {
  return is_upper(c) || is_lower(c) || static_cast<unsigned char>(c) >= 0x80;
}
constexpr bool is_alnum(char c) { return is_letter(c) || is_digit(c); }

inline std::string lower(std::string_view text) {
  std::string out{text};
  for (char& c : out) c = is_upper(c) ? static_cast<char>(c + 32) : c;
  return out;
}

}  // namespace hippocrypt::privacy
