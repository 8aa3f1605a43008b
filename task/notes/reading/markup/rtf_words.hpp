#pragma once
// What the control words of RTF mean for a document's text.

#include <cstdint>
#include <string>
#include <string_view>

namespace hippocrypt::notes {

enum class RtfAction : std::uint8_t {
  none,
  character,
  document,
  optional,  ///< \*: the group is skipped unless its destination is known
  // These begin a destination.
  skip,
  container,  ///< has no text of its own, but may hold a destination that has
  body,
  aside,  ///< text that stands apart from the sentence around it
  font_table,
  instruction,
  result,
  // These set a property.
  code_page,
  default_font,
  font,
  font_charset,
  font_code_page,
  plain,
  hidden,
  deleted,
  struck,
  raised,
  level,
  fallback_size,
  // These write.
  unicode,
  cell,
  row,
};

struct RtfMeaning {
  RtfAction action = RtfAction::none;
  std::string_view text = {};  ///< of a character
  std::int32_t number = 1;     ///< where the word has no parameter
};

RtfMeaning meaning_of_rtf_word(std::string_view word);

/// Returns the code page of an \fcharset, or 0 for that of the document.
std::int32_t code_page_of_rtf_charset(std::int32_t charset);

/// Returns the name by which to_utf8 knows a code page of Windows.
std::string name_of_code_page(std::int32_t code_page);

}  // namespace hippocrypt::notes
