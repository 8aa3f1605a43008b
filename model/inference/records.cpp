#include "model/inference/records.hpp"

#include <algorithm>

#include "base/csv_reader.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::size_t max_line_bytes = std::size_t{16} << 20;
constexpr std::size_t max_record_columns = 4096;

/// Reads the next row, and puts `name` before an error.
Result<bool> next_record_row(CsvReader& table, const std::string& name) {
  Result<bool> is_row = table.next();
  if (is_row) return is_row;
  return is_row.error().with_detail(name + ": " + is_row.error().detail);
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
  CsvReader table{CsvReader::lines_of(text), {',', max_line_bytes, max_record_columns}};
  HIPPOCRYPT_TRY_VOID(next_record_row(table, source + ": row 1"));
  std::vector<std::string> columns = table.cells();
  for (std::size_t number = 2;; ++number) {
    const std::string name = source + ": row " + std::to_string(number);
    HIPPOCRYPT_TRY(const bool is_row, next_record_row(table, name));
    if (!is_row) break;
    const std::vector<std::string>& cells = table.cells();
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
