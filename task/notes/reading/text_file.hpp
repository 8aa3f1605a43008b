#pragma once
// A text file in whatever encoding, line by line as UTF-8. Memory holds one line and one piece.

#include <functional>
#include <istream>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "hippocrypt/result.hpp"
#include "task/notes/limits.hpp"
#include "task/notes/reading/encoding.hpp"
#include "task/notes/reading/input_file.hpp"

namespace hippocrypt::notes {

/// Appends the next piece of the stream to `text`; false at the end, and where the stream is bad.
bool append_piece(std::istream& in, std::string& text);

class TextFile {
 public:
  /// Looks at all bytes once, for the encoding, so that damaged packed data is refused before any
  /// note is read. Errors: those of ByteStream::read; limit_exceeded (larger than `limit_bytes`);
  /// unsupported (a PDF or the like, see foreign_formats.hpp).
  static Result<TextFile> open(InputFile input, std::size_t limit_bytes = max_note_file_bytes);

  Encoding encoding() const { return encoding_; }
  /// Returns whether the file is UTF-16, which read_piece turns into UTF-8.
  bool is_decoded() const { return decoder_.has_value(); }
  /// The first characters as UTF-8, without a byte order mark.
  const std::string& start() const { return start_; }
  /// Reading begins again with the first character.
  Status rewind();
  /// Appends the next piece to `text`: as UTF-8 if the file is UTF-16, otherwise as it is. False
  /// at the end. Errors: io, unsupported.
  Result<bool> read_piece(std::string& text);

 private:
  explicit TextFile(InputFile input) : input_{std::move(input)} {}
  Status find_encoding(std::size_t limit_bytes);

  InputFile input_;
  std::unique_ptr<ByteStream> in_;  // null at the start
  Encoding encoding_ = Encoding::utf8;
  std::optional<Decoder> decoder_;  // of UTF-16
  std::string start_;
};

struct Repairs {
  std::size_t lines = 0;            ///< that were not UTF-8
  std::size_t lost_characters = 0;  ///< that could not be read and became U+FFFD
};

/// Makes UTF-8 of the lines of a file that may not be.
class Utf8Repairer {
 public:
  explicit Utf8Repairer(Encoding encoding) : encoding_{encoding} {}

  /// `line` as UTF-8, valid until the next call and as long as `line` is. UTF-16 has been decoded
  /// before. Errors: unsupported (no Windows-1252 on this system).
  Result<std::string_view> repair(std::string_view line);
  const Repairs& repairs() const { return repairs_; }

 private:
  Encoding encoding_;
  std::optional<Decoder> windows_;
  std::string repaired_;
  Repairs repairs_;
};

/// The lines of bytes that come in pieces, as they are.
class LineSplitter {
 public:
  /// Appends the next piece; false at the end.
  using ReadPiece = std::function<Result<bool>(std::string&)>;
  explicit LineSplitter(ReadPiece read_piece, char line_end = '\n')
      : read_piece_{std::move(read_piece)}, line_end_{line_end} {}

  /// Reads the next line, without its end; false if there is none. Errors: limit_exceeded (no end
  /// within max_note_line_bytes and the piece in which they end), those of `read_piece`.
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

/// The same for a file, as UTF-8 and of at most max_note_line_bytes.
class LineReader {
 public:
  explicit LineReader(TextFile& file, char line_end = '\n')
      : lines_{[&file](std::string& text) { return file.read_piece(text); }, line_end},
        repairer_{file.encoding()} {}

  /// Errors: limit_exceeded, io, unsupported.
  Result<bool> next();
  std::string_view line() const { return line_; }
  bool had_return() const { return lines_.had_return(); }
  std::size_t number() const { return lines_.number(); }
  const Repairs& repairs() const { return repairer_.repairs(); }

 private:
  LineSplitter lines_;
  Utf8Repairer repairer_;
  std::string_view line_;
};

}  // namespace hippocrypt::notes
