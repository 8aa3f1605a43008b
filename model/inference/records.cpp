#include "model/inference/records.hpp"

#include <algorithm>

#include "base/utf8.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::size_t max_line_bytes = std::size_t{16} << 20;

/// Takes one row off the front of `text`. Errors: malformed (a quote that does not end).
Result<std::vector<std::string>> take_row(std::string_view& text, const std::string& source) {
  std::vector<std::string> cells(1);
  bool is_quoted = false;
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '"' && is_quoted && !text.empty() && text.front() == '"') {
      cells.back() += c;  // two quotes are one in the text
      text.remove_prefix(1);
    } else if (c == '"') {
      is_quoted = !is_quoted;
    } else if (c == ',' && !is_quoted) {
      cells.emplace_back();
    } else if (c == '\n' && !is_quoted) {
      break;
    } else if (c != '\r' || is_quoted) {
      cells.back() += c;
    }
  }
  if (is_quoted) return Error{Errc::malformed, source + ": a quote that begins does not end"};
  return cells;
}

}  // namespace

Status for_each_json_line(std::string_view text, const std::string& source,
                          const std::function<Status(const JsonObject&)>& body) {
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    const std::string name = source + ":" + std::to_string(number);
    if (line.size() > max_line_bytes) {
      return Error{Errc::limit_exceeded,
                   name + ": a line of more than " + std::to_string(max_line_bytes) + " bytes"};
    }
    HIPPOCRYPT_TRY(const JsonObject object, JsonObject::parse(line, name));
    HIPPOCRYPT_TRY_VOID(body(object));
  }
  return {};
}

Result<std::vector<std::string>> for_each_csv_record(
    std::string_view text, const std::string& source, const std::vector<std::string>& json_columns,
    const std::function<Status(const JsonObject&)>& body) {
  if (valid_utf8_prefix(text) != text.size())
    return Error{Errc::malformed, source + ": not UTF-8; save it as UTF-8"};
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";  // which Excel writes
  if (text.substr(0, byte_order_mark.size()) == byte_order_mark) {
    text.remove_prefix(byte_order_mark.size());
  }
  HIPPOCRYPT_TRY(const auto columns, take_row(text, source + ": row 1"));
  for (std::size_t number = 2; !text.empty(); ++number) {
    const std::string name = source + ": row " + std::to_string(number);
    HIPPOCRYPT_TRY(const auto cells, take_row(text, name));
    if (cells.size() == 1 && cells.front().empty()) continue;
    if (cells.size() > columns.size()) {
      return Error{Errc::malformed, name + " has " + std::to_string(cells.size()) + " cells for " +
                                        std::to_string(columns.size()) + " columns"};
    }
    Json record = Json::object();
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (cells[i].empty()) continue;
      const bool may_be_json = std::count(json_columns.begin(), json_columns.end(), columns[i]) > 0;
      const Result<Json> value = may_be_json ? parse_json(cells[i], name) : Result{Json(cells[i])};
      record[columns[i]] = value ? *value : Json(cells[i]);
    }
    HIPPOCRYPT_TRY(const JsonObject object, JsonObject::of(record, name));
    HIPPOCRYPT_TRY_VOID(body(object));
  }
  return columns;
}

}  // namespace hippocrypt::model
