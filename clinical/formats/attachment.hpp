#pragma once
// The content that FHIR resources, HL7 messages and CDA documents embed, as text.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// The most bytes of an encoded attachment, an HL7 segment or a CDA document.
inline constexpr std::size_t max_attachment_bytes = std::size_t{128} << 20;

struct Attachment {
  /// The kinds up to `cda` have a text. Of several renderings, the first kind is the best.
  enum class Kind : std::uint8_t { plain, html, rtf, cda, unreadable, pdf, other, linked };

  Kind kind = Kind::plain;
  std::string text = {};  ///< without a text: the media type, the link or the problem

  bool has_text() const { return kind <= Kind::cda; }
};

/// Returns whether content of this media type may be text. An unknown or empty type may.
bool may_hold_text(std::string_view media_type);

/// Returns the text of `bytes`, by their media type ("text/plain; charset=utf-8") and their start.
/// RTF and HTML are converted unless the options keep markup. `reads_cda` is false for the body of
/// a CDA document, so that documents cannot nest.
Attachment read_attachment(std::string_view media_type, std::string_view bytes, NoteSource& source,
                           bool reads_cda = true);
/// Does the same for bytes in base64.
Attachment read_base64_attachment(std::string_view media_type, std::string_view encoded,
                                  NoteSource& source, bool reads_cda = true);

/// Counts an attachment that was converted or is left out, and names the first few of the latter.
void report_attachment(const Attachment& attachment, std::string_view document, NoteSource& source);

/// Returns the text of the best kind of attachment, if any has text, and reports the others.
std::string choose_rendering(std::vector<Attachment> attachments, std::string_view document,
                             NoteSource& source);

inline void append_line(std::string& text, std::string_view line, std::string_view gap = "\n") {
  text.append(text.empty() || line.empty() ? "" : gap).append(line);
}

/// Decodes as decode_part does. Bytes that do not have their encoding also refuse the export, when
/// their document is added to it.
Result<std::string> decode_embedded(std::string_view bytes, std::string_view charset,
                                    NoteSource& source);

}  // namespace hippocrypt::notes
