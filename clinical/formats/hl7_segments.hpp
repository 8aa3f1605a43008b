#pragma once
// The syntax of HL7 v2: segments, delimiters, character sets and escapes.

#include <string>
#include <string_view>

#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// What the MSH segment of a message declares.
struct Hl7Syntax {
  char field = '|', component = '^', repetition = '~', escape = '\\', subcomponent = '&';
  std::string charset = {};
  NoteSource* source = nullptr;  ///< decodes hexadecimal escapes
};

/// Returns whether `line` begins as MSH, FHS and BHS do, with a list of delimiters.
bool is_hl7_header(std::string_view line);

/// Returns the part with this number, from 0. In a segment, that is the number of the field; in
/// MSH it is one less.
std::string_view hl7_part(std::string_view text, char separator, std::size_t number);

/// Returns the text of a field with its escapes resolved and a line for each repetition. With
/// `kept_tildes`, a tilde that means "about" or "to" stays, and is counted there.
std::string hl7_text(std::string_view field, const Hl7Syntax& syntax,
                     std::size_t* kept_tildes = nullptr);

/// Hands out the segments of a file without MLLP frames, and joins those that are continued with
/// ADD or broken by a line end.
class Hl7Segments {
 public:
  Hl7Segments(TextFile& file, NoteSource& source) : file_{file}, syntax_{.source = &source} {}

  /// Reads the next segment; false if there is none. Errors: limit_exceeded, those of the file.
  Result<bool> next();
  /// The bytes of the segment, valid until next().
  const std::string& segment() const { return segment_; }
  std::size_t line() const { return segment_line_; }
  std::size_t lines() const { return lines_; }
  /// The charset is that of the bytes, and empty if they are UTF-8 or it is not known.
  const Hl7Syntax& syntax() const { return syntax_; }

 private:
  Result<bool> read_line();
  bool begins_segment(std::string_view line) const;
  void read_syntax();

  TextFile& file_;
  Hl7Syntax syntax_;
  std::string piece_, line_, segment_;
  std::size_t at_ = 0, line_at_ = 0;  // in the piece and in the line
  std::size_t lines_ = 0, segment_line_ = 0;
  char line_end_ = '\0';
  bool has_line_ = false;  // that the next segment begins with
};

}  // namespace hippocrypt::notes
