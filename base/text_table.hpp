#pragma once
// Tables as text: aligned columns for a terminal, and cells of CSV files.

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt {

enum class Align { left, right };

class TextTable {
 public:
  struct Column {
    std::string header;
    Align align = Align::left;
  };

  explicit TextTable(std::vector<Column> columns) : columns_{std::move(columns)} {}

  /// As many cells as columns.
  void add_row(std::vector<std::string> cells);
  /// Header, a rule, one line a row; two spaces between columns and no trailing blanks.
  std::string str() const;

 private:
  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

/// Returns a table whose header is the first row, with names in the first column and figures in the
/// others.
std::string table_of_figures(std::span<const std::vector<std::string>> rows);

/// Returns how many columns UTF-8 text takes in a terminal: two for 病, and none for an accent.
std::size_t display_width(std::string_view text);

/// With quotes where the text needs them.
std::string csv_cell(std::string_view text);

/// Text that somebody else has written: an apostrophe goes before one that a spreadsheet would take
/// for a formula (it begins with =, +, -, @, a tab or a line break).
std::string csv_text_cell(std::string_view text);
bool has_formula_guard(std::string_view cell);
/// Removes those apostrophes from a row that was read again.
std::vector<std::string> without_formula_guards(std::vector<std::string> cells);

/// Control characters become question marks: what peers say must not move a terminal's cursor or
/// forge another line.
std::string without_controls(std::string_view text);

/// "a, b or c"; `last` is "and" or "or".
std::string word_list(std::span<const std::string> words, std::string_view last);

}  // namespace hippocrypt
