#include "cli/console/result_table.hpp"

#include <re2/re2.h>
#include <algorithm>
#include <fstream>
#include <optional>
#include <set>
#include "base/csv_reader.hpp"
#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t page_rows = 50, most_cell_bytes = 400, most_choices = 200;
constexpr std::size_t most_row_bytes = std::size_t{16} << 20, most_table_columns = 4096;

using Cells = std::vector<std::string>;

class RowFilter {
 public:
  /// Errors: invalid_config.
  Status add(const std::string& key, const std::string& value, const Cells& columns) {
    const std::string name = key.starts_with("is.") ? key.substr(3) : key;
    const auto column =
        static_cast<std::size_t>(std::ranges::find(columns, name) - columns.begin());
    bool is_valid = column < columns.size();
    if (key == "offset") {
      offset_ = parse_number<std::size_t>(value);
      is_valid = offset_.has_value();
    } else if (key == "search") {
      RE2::Options options{RE2::Quiet};
      options.set_literal(true);
      options.set_case_sensitive(false);
      is_valid = search_.emplace(value, options).ok();
    } else if (key == "confidence") {
      lowest_[column] = parse_number<double>(value);
      is_valid = is_valid && lowest_[column];
    } else {
      exact_[column] = value;
    }
    if (is_valid) return {};
    return Error{Errc::invalid_config,
                 "the table cannot be filtered by " + key + '=' + value + "; leave that out"};
  }

  bool matches(const Cells& cells) const {
    for (const auto& [column, value] : exact_) {
      if (cells[column] != value) return false;
    }
    for (const auto& [column, lowest] : lowest_) {
      const auto value = parse_number<double>(cells[column]);
      if (!value || value < lowest) return false;
    }
    return !search_ || std::ranges::any_of(cells, [this](const std::string& cell) {
      return RE2::PartialMatch(cell, *search_);
    });
  }

  std::size_t offset() const { return offset_.value_or(0); }

 private:
  std::optional<std::size_t> offset_;
  std::optional<RE2> search_;
  std::map<std::size_t, std::string> exact_;
  std::map<std::size_t, std::optional<double>> lowest_;
};

Result<Json> filter_rows(CsvReader& reader, const Cells& columns, const RowFilter& filter) {
  const std::set<std::string> chosen_from_lists{"kind", "label", "error", "expected", "predicted"};
  std::map<std::string, std::set<std::string>> values;
  std::vector<Cells> rows;
  std::size_t total = 0, matches = 0;
  Result<bool> has_row = reader.next();
  for (; has_row && *has_row; has_row = reader.next()) {
    Cells& cells = reader.cells();
    cells.resize(columns.size());
    cells = without_formula_guards(std::move(cells));
    ++total;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (!chosen_from_lists.contains(columns[i]) || cells[i].size() > most_cell_bytes) continue;
      if (auto& seen = values[columns[i]]; seen.size() < most_choices) seen.insert(cells[i]);
    }
    if (!filter.matches(cells) || ++matches <= filter.offset() || rows.size() == page_rows)
      continue;
    for (std::string& cell : cells) {
      std::ranges::replace_if(cell, is_space, ' ');
      cell = shown(cell, most_cell_bytes);
    }
    rows.push_back(cells);
  }
  // A quote that never closes is the end of a table that is being written.
  if (!has_row && has_row.error().code != Errc::malformed) return has_row.error();
  return Json{{"columns", columns},
              {"rows", rows},
              {"matches", matches},
              {"total", total},
              {"values", values}};
}

}  // namespace

Result<Json> table_page(const std::filesystem::path& file,
                        const std::map<std::string, std::string>& query) {
  std::ifstream in{file, std::ios::binary};
  std::string text;
  const auto read_line = [&](std::string_view& line) -> Result<bool> {
    const bool is_whole = std::getline(in, text).good();
    line = text;
    return is_whole;
  };
  CsvReader reader{read_line, {',', most_row_bytes, most_table_columns}};
  HIPPOCRYPT_TRY(const bool has_header, reader.next());
  const Cells columns = has_header ? reader.cells() : Cells{};
  RowFilter filter;
  for (const auto& [key, value] : query) {
    if (has_header && !value.empty()) HIPPOCRYPT_TRY_VOID(filter.add(key, value, columns));
  }
  return filter_rows(reader, columns, filter);
}

}  // namespace hippocrypt::cli
