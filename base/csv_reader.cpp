#include "base/csv_reader.hpp"

#include <algorithm>

namespace hippocrypt {
namespace {

Error row_above_limit(std::size_t count, const char* unit, std::size_t limit) {
  return Error{Errc::limit_exceeded, "the row has " + std::to_string(count) + " " + unit +
                                         "; the limit is " + std::to_string(limit)};
}

Error unclosed_quote(Errc code, const std::string& extent) {
  return Error{code,
               "a quote opens in this row and does not close within " + extent +
                   "; close it, or double it if it belongs to the text",
               ErrorReason::unclosed_quote};
}

}  // namespace

CsvReader::ReadLine CsvReader::lines_of(std::string_view text) {
  return [text](std::string_view& line) mutable -> Result<bool> {
    if (text.empty()) return false;
    line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    return true;
  };
}

void CsvReader::take_mark(char c) {
  std::string& cell = cells_.back();
  if (place_ == Place::quoted) {
    quoting_.after_backslash |= !format_.has_escapes && cell.ends_with('\\');
    quoting_.ends_row = true;
    place_ = Place::after_quote;
  } else if (c != '"') {
    cells_.emplace_back();
    quoting_.ends_row = false;
    place_ = Place::plain;
  } else if (place_ == Place::after_quote) {
    cell.push_back(c);  // it was doubled
    place_ = Place::quoted;
  } else if (format_.has_quotes && cell.find_first_not_of(' ') == std::string::npos) {
    cell.clear();  // of spaces before the quote
    place_ = Place::quoted;
  } else {
    cell.push_back(c);
    quoting_.is_bare = true;
  }
}

void CsvReader::take_line_break() {
  std::string& cell = cells_.back();
  if (format_.has_escapes && cell.ends_with('\r')) cell.pop_back();
  cell.push_back('\n');
}

void CsvReader::take_escape(std::string_view& line) {
  is_line_end_escaped_ = line.empty();
  if (line.empty()) return;
  const char c = line.front();
  line.remove_prefix(1);
  if (c == 'n') return take_line_break();
  constexpr std::string_view written = "trfv\\\"'\t", meant = "\t\r\f\v\\\"'\t";
  const std::size_t known = written.find(c);
  std::string& cell = cells_.back();
  // Other backslashes stay, so that \N is still recognised as an empty cell.
  if (known == std::string_view::npos && c != format_.separator) cell.push_back('\\');
  cell.push_back(known == std::string_view::npos ? c : meant[known]);
}

void CsvReader::leave_quotes(std::string_view rest) {
  place_ = Place::plain;
  const std::string_view tail = rest.substr(0, rest.find(format_.separator));
  if (tail.find_first_not_of(" \t\r") == std::string_view::npos) return;
  std::string written = "\"";
  for (const char c : cells_.back()) written.append(c == '"' && !format_.has_escapes ? 2 : 1, c);
  cells_.back() = written + '"';
  quoting_.is_unfinished = true;
  quoting_.ends_row = false;
}

void CsvReader::take_line(std::string_view line) {
  const char separator = format_.separator == '\0' ? '"' : format_.separator;
  const char escape = format_.has_escapes ? '\\' : '"';
  is_line_end_escaped_ = false;
  while (!line.empty()) {
    if (place_ == Place::after_quote && line.front() != '"') leave_quotes(line);
    const char other = place_ == Place::quoted ? escape : separator;
    const auto is_mark = [=](char c) { return c == '"' || c == escape || c == other; };
    const std::string_view text =
        other == '"' && escape == '"'
            ? line.substr(0, line.find('"'))
            : std::string_view{line.begin(), std::find_if(line.begin(), line.end(), is_mark)};
    cells_.back().append(text);
    line.remove_prefix(text.size());
    if (line.empty()) break;
    const char mark = line.front();
    line.remove_prefix(1);
    if (mark == '\\') {
      take_escape(line);
    } else {
      take_mark(mark);
    }
  }
}

bool CsvReader::is_blank() const {
  return std::all_of(cells_.begin(), cells_.end(), [](const std::string& cell) {
    return cell.find_first_not_of(" \t") == std::string::npos;
  });
}

Result<bool> CsvReader::next() {
  cells_.assign(1, {});
  place_ = Place::plain;
  quoting_ = {};
  line_ = ++lines_read_;
  std::string_view line;
  HIPPOCRYPT_TRY(const bool is_row, read_line_(line));
  if (!is_row) return false;
  if (line.size() > format_.max_row_bytes) {
    return row_above_limit(line.size(), "bytes", format_.max_row_bytes);
  }
  take_line(line);
  for (std::size_t bytes = line.size(); place_ == Place::quoted || is_line_end_escaped_;
       ++lines_read_) {
    HIPPOCRYPT_TRY(const bool is_more, read_line_(line));
    if (!is_more && place_ != Place::quoted) break;
    if (!is_more) return unclosed_quote(Errc::malformed, "the file");
    bytes += line.size() + 1;
    if (bytes > format_.max_row_bytes) {
      if (place_ != Place::quoted) return row_above_limit(bytes, "bytes", format_.max_row_bytes);
      return unclosed_quote(Errc::limit_exceeded, std::to_string(format_.max_row_bytes) + " bytes");
    }
    take_line_break();
    take_line(line);
  }
  if (cells_.size() <= format_.max_columns) return true;
  return row_above_limit(cells_.size(), "cells", format_.max_columns);
}

}  // namespace hippocrypt
