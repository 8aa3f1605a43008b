#pragma once
// Splits RTF into braces, control words and text, after Microsoft's specification 1.9.1.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace hippocrypt::notes {

struct RtfToken {
  enum class Kind : std::uint8_t {
    open,
    close,
    word,      ///< a control word, or a control symbol such as "~"
    byte,      ///< a character of ASCII, an escaped byte, or a raw byte of the code page
    utf8,      ///< a raw character that has been made UTF-8 before
    line_end,  ///< of the file, which means nothing in a document
    nothing,   ///< what is left of an escape that was cut off
  };
  Kind kind = Kind::nothing;
  std::string_view text = {};               ///< the word without its backslash, or the character
  std::optional<std::int32_t> number = {};  ///< the word's parameter, or the byte
};

/// Takes the first token off `rest`, which is not empty. The data of a \bin goes with its word.
RtfToken take_rtf_token(std::string_view& rest, bool is_utf8);

/// Returns where the first document begins, or npos.
std::size_t find_rtf_document(std::string_view text);

/// Returns whether a text has the control words of RTF, though perhaps no beginning of a document.
bool has_rtf_words(std::string_view text);

}  // namespace hippocrypt::notes
