#pragma once
// A text file, line by line as UTF-8. Memory holds one line and one piece. A byte order mark
// decides the encoding. Without one, a file is UTF-8 if it can be, so that our own files are read
// beside the user's. Otherwise it has the encoding that it declares, or that the user names.

#include <functional>
#include <utility>

#include "task/notes/limits.hpp"
#include "task/notes/reading/encoding.hpp"
#include "task/notes/reading/input_file.hpp"

namespace hippocrypt::notes {

/// Errors: invalid_config (this system knows no encoding of the name that the user gave).
Status check_encoding(const Decoding& decoding);

/// Returns "UTF-16LE" or "UTF-16BE" if many of every second byte are control characters, or "".
std::string_view unmarked_utf16(std::string_view start);
/// Returns the encoding that XML or HTML declares, unless it is one of Unicode's, or "".
std::string declared_encoding(std::string_view start);

/// Decodes an attachment or an HL7 segment, for which its format may declare an encoding.
/// Errors: malformed (the bytes do not have that encoding), unsupported.
Result<std::string> decode_part(std::string_view bytes, std::string_view declared,
                                Decoding decoding);

class TextFile {
 public:
  /// Tells by a file's first bytes whether each of its parts declares its own encoding.
  using DeclaresParts = bool (*)(std::string_view start);

  /// Looks at all bytes, so that a wrong encoding or damaged packed data is refused before any note
  /// is read. Errors: malformed; those of check_encoding and ByteStream::read; limit_exceeded
  /// (larger than `limit_bytes`); unsupported (a PDF or the like, see foreign_formats.hpp).
  static Result<TextFile> open(InputFile input, const Decoding& decoding = {},
                               std::size_t limit_bytes = max_note_file_bytes,
                               DeclaresParts declares_parts = nullptr);

  const std::filesystem::path& name() const { return input_.name(); }
  /// Returns "" if the file is not UTF-8 and declares its parts. Its bytes then come as they are.
  const std::string& encoding() const { return encoding_; }
  bool is_decoded() const { return !encoding_.empty() && encoding_ != "UTF-8"; }
  /// Returns the first characters, without a byte order mark.
  const std::string& start() const { return start_; }
  /// Reading begins again with the first character.
  Status rewind();
  /// Appends the next piece to `text` as valid UTF-8; false at the end. Errors: io.
  Result<bool> read_piece(std::string& text);

 private:
  explicit TextFile(InputFile input) : input_{std::move(input)} {}

  InputFile input_;
  std::unique_ptr<ByteStream> in_;  // null at the start
  std::string encoding_, start_;
  Decoder decoder_;
};

/// The lines of a text that comes in pieces.
class LineReader {
 public:
  /// Appends the next piece; false at the end.
  using ReadPiece = std::function<Result<bool>(std::string&)>;
  explicit LineReader(ReadPiece read_piece, char line_end = '\n')
      : read_piece_{std::move(read_piece)}, line_end_{line_end} {}
  explicit LineReader(TextFile& file, char line_end = '\n')
      : LineReader{[&file](std::string& text) { return file.read_piece(text); }, line_end} {}

  /// Reads the next line, without its end; false if there is none. Errors: limit_exceeded (more
  /// than max_note_line_bytes), those of `read_piece`.
  Result<bool> next();
  /// Valid until next().
  std::string_view line() const { return line_; }
  /// Returns whether a carriage return was taken off its end.
  bool had_return() const { return had_return_; }
  /// Of that line, from 1.
  std::size_t number() const { return number_; }

 private:
  ReadPiece read_piece_;
  char line_end_;
  std::string buffer_;
  std::size_t begin_ = 0;  // of what is left of the buffer
  std::string_view line_;
  std::size_t number_ = 0;
  bool had_return_ = false;
};

}  // namespace hippocrypt::notes
