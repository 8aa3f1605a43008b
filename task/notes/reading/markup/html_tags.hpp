#pragma once
// Tells the tags of HTML from a clinician's "<". Parsers for browsers cannot do that: they read
// "a<b and c>d" and "<normal range" as tags, and lose the words.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hippocrypt::notes {

enum class HtmlKind : std::uint8_t {
  other,  ///< unknown, or a word that also serves as a placeholder, such as <ADDRESS>
  inline_text,
  empty,    ///< has no content and no end tag
  unshown,  ///< its content is no text: a script, a style
  line_break,
  // These begin a line or a cell.
  block,
  paragraph,
  preformatted,
  list,
  item,
  table,
  row,
  cell,
};

struct HtmlTag {
  std::string name;  ///< in small letters
  HtmlKind kind = HtmlKind::other;
  std::string_view attributes = {};
  std::size_t size = 0;  ///< in bytes, with the brackets
  bool is_end = false;
  bool is_self_closed = false;
  /// False for a single word in brackets that may be a placeholder. It is a tag if an end tag with
  /// its name occurs.
  bool is_certain = false;

  /// Returns the value as it is written, which is empty for an attribute without one.
  std::optional<std::string_view> attribute(std::string_view wanted) const;
};

/// Returns the tag with which `text` begins, if it does; also one that the text's end cuts off.
std::optional<HtmlTag> read_html_tag(std::string_view text);

/// Returns whether a text has a tag that plain notes, placeholders and chat templates do not have.
bool has_html_tags(std::string_view text);

}  // namespace hippocrypt::notes
