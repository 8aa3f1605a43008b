#include "base/csv_reader.hpp"

#include <algorithm>

namespace hippocrypt {
namespace {

Error row_above_limit(std::size_t count, const char* unit, std::size_t limit) {
  return Error{Errc::limit_exceeded, "the row has " + std::to_string(count) + " " + unit +
                                         "; the limit is " + std::to_string(limit)};
}

Error unclosed_quote(Errc code, const std::string& extent) {
  return Error{code, "a quote opens in this row and does not close within " + extent +
                         "; close it, or double it if it belongs to the text"};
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
    place_ = Place::after_quote;
  } else if (c != '"') {
    cells_.emplace_back();
    place_ = Place::plain;
  } else if (place_ == Place::after_quote) {
    cell.push_back(c);  // it was doubled
    place_ = Place::quoted;
  } else if (cell.find_first_not_of(' ') == std::string::npos) {
    cell.clear();  // of spaces before the quote
    place_ = Place::quoted;
  } else {
    cell.push_back(c);
  }
}

void CsvReader::take_line(std::string_view line) {
  const char marks[] = {'"', format_.separator == '\0' ? '"' : format_.separator};
  while (!line.empty()) {
    const std::size_t mark = place_ == Place::quoted
                                 ? line.find('"')
                                 : line.find_first_of(std::string_view{marks, sizeof marks});
    const std::string_view text = line.substr(0, mark);
    line.remove_prefix(text.size());
    if (!text.empty()) {
      cells_.back().append(text);
      if (place_ == Place::after_quote) place_ = Place::plain;
    }
    if (line.empty()) break;
    take_mark(line.front());
    line.remove_prefix(1);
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
  line_ = ++lines_read_;
  std::string_view line;
  HIPPOCRYPT_TRY(const bool is_row, read_line_(line));
  if (!is_row) return false;
  if (line.size() > format_.max_row_bytes) {
    return row_above_limit(line.size(), "bytes", format_.max_row_bytes);
  }
  take_line(line);
  for (std::size_t bytes = line.size(); place_ == Place::quoted; ++lines_read_) {
    HIPPOCRYPT_TRY(const bool is_more, read_line_(line));
    if (!is_more) return unclosed_quote(Errc::malformed, "the file");
    bytes += line.size() + 1;
    if (bytes > format_.max_row_bytes) {
      return unclosed_quote(Errc::limit_exceeded, std::to_string(format_.max_row_bytes) + " bytes");
    }
    cells_.back().push_back('\n');
    take_line(line);
  }
  if (cells_.size() <= format_.max_columns) return true;
  return row_above_limit(cells_.size(), "cells", format_.max_columns);
}

}  // namespace hippocrypt
