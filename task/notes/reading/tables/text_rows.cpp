#include "task/notes/reading/tables/text_rows.hpp"

#include <utility>

#include "task/notes/limits.hpp"

namespace hippocrypt::notes {
namespace {

CsvReader::Format csv_format_of(const TableDialect& dialect) {
  return {dialect.separator, max_note_line_bytes, dialect.most_columns,
          dialect.quotes != TableQuotes::none, dialect.quotes == TableQuotes::backslash};
}

bool has_escaped_end(std::string_view line) {
  return (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1;
}

/// Returns nothing unless the line has one cell for each column when its quotes are text.
std::optional<std::vector<std::string>> cells_without_quoting(std::string_view line,
                                                              const TableDialect& dialect) {
  CsvReader::Format format = csv_format_of(dialect);
  format.has_quotes = false;
  CsvReader table{CsvReader::lines_of(line), format};
  const Result<bool> is_row = table.next();
  if (!is_row || !*is_row || table.cells().size() != dialect.columns) return {};
  return std::move(table.cells());
}

}  // namespace

TextRows::TextRows(TextFile& file, const TableDialect& dialect)
    : dialect_{dialect},
      lines_{file, dialect.line_end},
      table_{[this](std::string_view& line) { return read_line(line); }, csv_format_of(dialect)} {}

// PostgreSQL and MySQL escape line breaks and need no quoting, whereas Spark puts them in quotes.
// In the former, every row is whole without quoting, so no value changes how another row is read.
bool TextRows::is_quote_stray(std::optional<std::string_view> next) const {
  if (dialect_.quotes != TableQuotes::backslash || lines_in_row_ == 0 || has_quoted_break_ ||
      (dialect_.separator != '\t' && dialect_.separator != '|') || has_escaped_end(written_)) {
    return false;
  }
  return cells_without_quoting(written_, dialect_) &&
         (!next || has_escaped_end(*next) || cells_without_quoting(*next, dialect_));
}

Result<bool> TextRows::read_line(std::string_view& line) {
  const bool follows_return = dialect_.keeps_returns && lines_in_row_ > 0 && lines_.had_return();
  bool is_line = true;
  if (!std::exchange(is_line_unused_, false)) {
    HIPPOCRYPT_TRY(is_line, lines_.next());
  }
  if (is_line) line = lines_.line();
  is_stray_ = is_quote_stray(is_line ? std::optional{line} : std::nullopt);
  is_line_unused_ = is_stray_ && is_line;
  if (!is_line || is_stray_) return false;
  if (follows_return) cells().back().push_back('\r');
  has_quoted_break_ = lines_in_row_ > 0 && (has_quoted_break_ || !has_escaped_end(written_));
  if (lines_in_row_++ > 0) written_.push_back('\n');
  written_.append(line);
  return true;
}

bool TextRows::take_quotes_as_text() {
  auto plain = cells_without_quoting(written_, dialect_);
  if (!plain) return false;
  table_.cells() = *std::move(plain);
  quoting_.ends_row = false;
  return true;
}

Result<bool> TextRows::next() {
  line_ += std::exchange(lines_in_row_, 0);
  written_.clear();
  Result<bool> is_row = table_.next();
  quoting_ = table_.quoting();
  if (is_stray_) return take_quotes_as_text();
  if (is_row && quoting_.is_unfinished && lines_in_row_ == 1 && cells().size() < dialect_.columns) {
    take_quotes_as_text();
  }
  return is_row;
}

}  // namespace hippocrypt::notes
