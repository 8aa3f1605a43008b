#pragma once
// Which stretches of a byte string are UTF-8 (Unicode 15, section 3.9), and repair of the rest.

#include <cstddef>
#include <string>
#include <string_view>

namespace hippocrypt {

/// Length in bytes of the well-formed sequence at the start of `text`, or 0 when there is none
/// (empty, cut off, overlong, a surrogate, above U+10FFFF).
std::size_t utf8_sequence_size(std::string_view text);

/// Where no well-formed sequence starts: how many bytes stand for one character that cannot be
/// read, the longest part of a valid sequence or a single byte. `text` must not be empty.
std::size_t ill_formed_utf8_size(std::string_view text);

/// Bytes of well-formed UTF-8 at the start of `text`.
std::size_t valid_utf8_prefix(std::string_view text);

/// Returns the number of bytes before the first valid character.
std::size_t invalid_utf8_prefix(std::string_view text);

/// Bytes at the end of `text`, at most 3, that begin a sequence and may still be completed.
std::size_t unfinished_utf8_suffix(std::string_view text);

/// Text that is UTF-8, and how many sequences were replaced to make it so.
struct Utf8Text {
  std::string text;
  std::size_t replaced = 0;
};

/// `bytes` with every ill-formed sequence replaced by U+FFFD: one for each maximal part of a valid
/// sequence, otherwise one for each byte (Unicode 15, section 3.9, table 3-8). Overlong forms,
/// surrogates and code points beyond U+10FFFF are ill-formed. At most three times as long.
Utf8Text replace_invalid_utf8(std::string_view bytes);

/// Text from a file as a terminal may show it: at most `most_bytes`, on one line, and without
/// control characters.
std::string shown(std::string_view text, std::size_t most_bytes = 40);

}  // namespace hippocrypt
