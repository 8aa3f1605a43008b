#pragma once
// The rows of a text table, together with the lines that each was made of.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/csv_reader.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::notes {

/// The values of ReadOptions::quotes. `unsaid` reads as `doubled` does, but with more doubts.
enum class TableQuotes : std::uint8_t { unsaid, doubled, backslash, none };

struct TableDialect {
  char separator = '\0';
  char line_end = '\n';
  TableQuotes quotes = TableQuotes::unsaid;
  std::size_t columns = 0;     ///< 0 while the header is sought
  bool keeps_returns = false;  ///< a CRLF within a cell stays as it is
  std::size_t most_columns = max_columns;
};

class TextRows {
 public:
  /// `file` must stand at its start and outlive the rows.
  TextRows(TextFile& file, const TableDialect& dialect);
  TextRows(const TextRows&) = delete;
  TextRows& operator=(const TextRows&) = delete;

  /// Reads the next row; returns false if there is none. Errors: those of CsvReader::next.
  Result<bool> next();
  std::vector<std::string>& cells() { return table_.cells(); }
  const std::vector<std::string>& cells() const { return table_.cells(); }
  bool is_blank() const { return table_.is_blank(); }
  const CsvReader::Quoting& quoting() const { return quoting_; }
  /// Returns the row as it is written, with '\n' between its lines.
  std::string_view written() const { return written_; }
  std::size_t line() const { return line_; }
  std::size_t last_line() const { return line_ + lines_in_row_ - 1; }
  const LineReader& lines() const { return lines_; }

 private:
  Result<bool> read_line(std::string_view& line);
  /// Returns whether the row so far and `next` are two rows of a file without quoting.
  bool is_quote_stray(std::optional<std::string_view> next) const;
  /// Splits the row again with every quote as text, if that gives a cell to each column.
  bool take_quotes_as_text();

  TableDialect dialect_;
  LineReader lines_;
  CsvReader table_;
  CsvReader::Quoting quoting_;
  std::string written_;
  std::size_t line_ = 1, lines_in_row_ = 0;
  bool is_line_unused_ = false;    // the line that lines_ holds begins the next row
  bool has_quoted_break_ = false;  // the row has a line break that no backslash escapes
  bool is_stray_ = false;
};

}  // namespace hippocrypt::notes
