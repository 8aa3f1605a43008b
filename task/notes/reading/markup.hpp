#pragma once
// Turns RTF and HTML in a note into plain text.

#include <cstdint>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"
#include "task/notes/note_report.hpp"

namespace hippocrypt::notes {

enum class Markup : std::uint8_t { none, rtf, html };

inline constexpr Finding rtf_finding{"rtf", "texts converted from RTF", false, true};
inline constexpr Finding html_finding{"html", "texts converted from HTML", false, true};

/// Returns the markup that a text holds, judged by this text alone. Comparisons such as "Na <130"
/// and placeholders such as "<NAME>" are no markup.
Markup find_markup(std::string_view text);

/// Returns the text of the RTF documents in `rtf`, and plain text around them, as UTF-8. A document
/// that is cut off gives what it has. Bytes that are not UTF-8 are read in the document's code
/// page. Errors: unsupported (a code page that this system lacks), limit_exceeded (nesting).
Result<std::string> rtf_to_text(std::string_view rtf);

/// Returns the text of an HTML document or fragment, which is UTF-8. Errors: limit_exceeded.
Result<std::string> html_to_text(std::string_view html);

/// Converts `text` in place if it holds markup, and counts that in `report`. The result may be
/// blank. Errors: those of the two functions above.
Status convert_markup(std::string& text, NoteFileReport& report);

}  // namespace hippocrypt::notes
