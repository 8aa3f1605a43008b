#include "base/text_table.hpp"

#include <utf8proc.h>

#include <algorithm>

#include "base/replace_all.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt {
namespace {

std::string padded(const std::string& cell, std::size_t width, Align align) {
  const std::string blanks(width - display_width(cell), ' ');
  return align == Align::left ? cell + blanks : blanks + cell;
}

}  // namespace

std::size_t display_width(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) {
    utf8proc_int32_t code = 0;
    const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                       std::ssize(text), &code);
    const bool is_valid = size > 0;  // A terminal shows one sign for a byte that is not.
    width += is_valid ? static_cast<std::size_t>(utf8proc_charwidth(code)) : 1;
    text.remove_prefix(is_valid ? static_cast<std::size_t>(size) : 1);
  }
  return width;
}

void TextTable::add_row(std::vector<std::string> cells) {
  HIPPOCRYPT_CHECK(cells.size() == columns_.size());
  rows_.push_back(std::move(cells));
}

std::string TextTable::str() const {
  std::vector<std::size_t> widths;
  std::vector<std::string> header, rule;
  for (std::size_t c = 0; c < columns_.size(); ++c) {
    std::size_t width = display_width(columns_[c].header);
    for (const auto& row : rows_) width = std::max(width, display_width(row[c]));
    widths.push_back(width);
    header.push_back(columns_[c].header);
    rule.emplace_back(width, '-');
  }

  const auto line_with = [&](const std::vector<std::string>& cells) {
    std::string line;
    for (std::size_t c = 0; c < columns_.size(); ++c)
      line.append(c == 0 ? "" : "  ").append(padded(cells[c], widths[c], columns_[c].align));
    return line.erase(line.find_last_not_of(' ') + 1) + '\n';
  };
  std::string text = line_with(header) + line_with(rule);
  for (const auto& row : rows_) text += line_with(row);
  return text;
}

std::string table_of_figures(std::span<const std::vector<std::string>> rows) {
  HIPPOCRYPT_CHECK(!rows.empty());
  std::vector<TextTable::Column> columns;
  for (const std::string& header : rows.front())
    columns.push_back({header, columns.empty() ? Align::left : Align::right});
  TextTable table{std::move(columns)};
  for (const auto& row : rows.subspan(1)) table.add_row(row);
  return table.str();
}

std::string csv_cell(std::string_view text) {
  const auto needs_quotes = [](char c) { return c == ',' || c == '"' || c == '\r' || c == '\n'; };
  if (std::ranges::none_of(text, needs_quotes)) return std::string{text};
  return '"' + replace_all(text, "\"", "\"\"") + '"';
}

bool has_formula_guard(std::string_view cell) {
  return cell.starts_with('\'') && cell.find_first_of("=+-@\t\r\n") == 1;
}

std::vector<std::string> without_formula_guards(std::vector<std::string> cells) {
  for (std::string& cell : cells) {
    if (has_formula_guard(cell)) cell.erase(0, 1);
  }
  return cells;
}

std::string csv_text_cell(std::string_view text) {
  const bool is_formula = text.substr(0, 1).find_first_of("=+-@\t\r\n") == 0;
  return is_formula ? csv_cell("'" + std::string{text}) : csv_cell(text);
}

std::string without_controls(std::string_view text) {
  std::string out{text};
  for (char& c : out) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = '?';
  }
  return out;
}

std::string word_list(std::span<const std::string> words, std::string_view last) {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (i > 0) text.append(i + 1 == words.size() ? " " + std::string{last} + " " : ", ");
    text.append(words[i]);
  }
  return text;
}

}  // namespace hippocrypt
