#pragma once
// Rows of comma-separated values (RFC 4180), also with other separators. Own code, as libcsv, which
// Debian packages, neither limits a field nor knows its line.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

class CsvReader {
 public:
  /// Sets its argument to the next line, without the line's end; returns false if there is none.
  using ReadLine = std::function<Result<bool>(std::string_view&)>;

  struct Format {
    char separator = ',';  ///< '\0': every row is one cell
    std::size_t max_row_bytes = 0;
    std::size_t max_columns = 0;
    bool has_quotes = true;  ///< false: every quote is text
    bool has_escapes =
        false;  ///< \n, \t and the like; a backslash also protects a mark or line end
  };

  /// How a row uses quotes.
  struct Quoting {
    bool ends_row = false;         ///< the last cell is in quotes
    bool is_unfinished = false;    ///< a cell goes on after its closing quote
    bool is_bare = false;          ///< a quote stands inside a cell that is not in quotes
    bool after_backslash = false;  ///< a backslash that escapes nothing precedes a quote in quotes
  };

  CsvReader(ReadLine read_line, Format format)
      : read_line_{std::move(read_line)}, format_{format} {}

  /// Returns the lines of `text`, which must outlive the result.
  static ReadLine lines_of(std::string_view text);

  /// Reads the next row; returns false if there is none. A cell in quotes may hold the separator,
  /// line breaks (which become '\n') and, doubled, quotes. Quotes inside other cells are text,
  /// and so are those of a cell that goes on after its closing quote.
  /// Errors: malformed (a quote that never closes), limit_exceeded, those of `read_line`.
  Result<bool> next();
  std::vector<std::string>& cells() { return cells_; }
  const std::vector<std::string>& cells() const { return cells_; }
  const Quoting& quoting() const { return quoting_; }
  /// Returns the line in which the row begins, counted from 1.
  std::size_t line() const { return line_; }
  /// Returns whether the row has nothing but spaces, tabs and separators.
  bool is_blank() const;

 private:
  enum class Place : std::uint8_t { plain, quoted, after_quote };

  void take_line(std::string_view line);
  /// Takes a quote or a separator.
  void take_mark(char c);
  /// Takes what follows a backslash off the line.
  void take_escape(std::string_view& line);
  void take_line_break();
  /// Continues a cell after its closing quote with `rest`, up to the next mark.
  void leave_quotes(std::string_view rest);

  ReadLine read_line_;
  Format format_;
  std::vector<std::string> cells_;
  Place place_ = Place::plain;
  Quoting quoting_;
  bool is_line_end_escaped_ = false;
  std::size_t line_ = 0, lines_read_ = 0;
};

}  // namespace hippocrypt
