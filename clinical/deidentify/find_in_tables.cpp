#include <algorithm>
#include <optional>
#include <string>

#include "base/text.hpp"
#include "clinical/deidentify/document.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t max_columns = 32;

struct Cell {
  std::size_t begin = 0;
  std::size_t end = 0;
};

std::vector<Cell> cells_of(std::string_view text, std::size_t begin, std::size_t end, char mark) {
  std::vector<Cell> cells;
  std::size_t at = begin;
  while (at <= end && cells.size() < max_columns) {
    const std::size_t stop = std::min(text.find(mark, at), end);
    Cell cell{at, stop};
    while (cell.begin < cell.end && text[cell.begin] == ' ') ++cell.begin;
    while (cell.end > cell.begin && text[cell.end - 1] == ' ') --cell.end;
    cells.push_back(cell);
    at = stop + 1;
  }
  return cells;
}

/// What a column with this title holds.
std::optional<Category> column_category(const Document& document, const Cell& title) {
  for (std::size_t i = document.token_at(title.begin);
       i < document.tokens().size() && document.tokens()[i].begin < title.end; ++i) {
    const Token& token = document.tokens()[i];
    if (token.word == "address" || token.word == "city" || token.word == "zip" ||
        token.word == "street") {
      return Category::location;
    }
    for (std::size_t c = document.cue_before[i];
         c < document.cues.size() && document.cues[c].first_token == i; ++c) {
      if (const auto category = category_of(document.cues[c].kind)) return category;
    }
    if (token.word == "dob" || token.word == "date") return Category::date;
    if (token.is(word_role | word_kin) && token.word != "to" && token.word != "from") {
      return Category::name;
    }
  }
  return std::nullopt;
}

bool is_value(std::string_view cell, Category category) {
  const auto has = [cell](auto is) { return std::any_of(cell.begin(), cell.end(), is); };
  if (cell.empty() || cell.size() > 80) return false;
  if (category == Category::name) return has(is_upper);
  if (category == Category::location) return has(is_upper) || has(is_digit);
  return has(is_digit);
}

/// Holds the categories of the table under way, and is empty outside a table.
using TableColumns = std::vector<std::optional<Category>>;

void take_table_line(Document& document, std::size_t begin, std::size_t end,
                     TableColumns& columns) {
  const std::string_view text = document.text.substr(begin, end - begin);
  document.work.token_steps += 1 + text.size() / 8;
  const char mark = text.find('|') != text.npos ? '|' : '\t';
  if (text.find(mark) == text.npos) return columns.clear();
  if (text.find_first_not_of("|-: +=\t") == std::string_view::npos) return;  // a rule
  const auto cells = cells_of(document.text, begin, end, mark);
  if (cells.size() != columns.size()) {
    columns.clear();
    for (const Cell& cell : cells) columns.push_back(column_category(document, cell));
    const auto is_known = [](std::optional<Category> column) { return column.has_value(); };
    const bool has_digits = text.find_first_of("012") != text.npos;
    if (std::ranges::count_if(columns, is_known) < 2 || has_digits) columns.clear();
    return;
  }
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const auto [from, to] = cells[i];
    const std::optional<Category> category = columns[i];
    if (category && is_value(document.text.substr(from, to - from), *category)) {
      document.add({from, to, *category, 0.85, "cell of a table"});
    }
  }
}

}  // namespace

void find_in_tables(Document& document) {
  TableColumns columns;
  for (std::size_t at = 0; at < document.text.size();) {
    const std::size_t end = std::min(document.text.find('\n', at), document.text.size());
    take_table_line(document, at, end, columns);
    at = end + 1;
  }
}

}  // namespace hippocrypt::privacy
