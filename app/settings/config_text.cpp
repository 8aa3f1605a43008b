#include "app/settings/config_text.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/encoding.hpp"

namespace hippocrypt::app {
namespace {

std::string_view line_of(std::string_view text, std::size_t number) {
  for (; number > 1 && text.find('\n') != std::string_view::npos; --number) cut_at(text, '\n');
  return cut_at(text, '\n');
}

/// Whether a backslash stands between double quotes.
bool escapes_in_quotes(std::string_view line) {
  const std::size_t quote = line.find('"');
  return quote != std::string_view::npos && line.find('\'') > quote &&
         line.find('\\', quote) != std::string_view::npos;
}

/// Whether the value is a number like 0,3.
bool has_decimal_comma(std::string_view line) {
  const auto is_digit_at = [line](std::size_t at) {
    return at < line.size() && is_digit(line[at]);
  };
  const std::size_t equals = line.find('='), comma = line.find(',');
  return equals != line.npos && is_digit_at(line.find_first_not_of(" \t", equals + 1)) &&
         is_digit_at(comma - 1) && is_digit_at(comma + 1);
}

/// Whether the line holds one of the quotation marks of word processors.
bool has_curly_quotes(std::string_view line) {
  for (const char* mark : {"\u201C", "\u201D", "\u201E", "\u2018", "\u2019"}) {
    if (line.find(mark) != std::string_view::npos) return true;
  }
  return false;
}

}  // namespace

const char* const backslash_advice =
    "a backslash in double quotes starts an escape; put the path in single quotes, or write / in "
    "place of each backslash";

Result<std::string> read_config_text(const std::filesystem::path& path, std::size_t limit_bytes) {
  HIPPOCRYPT_TRY(const std::string bytes, read_text_file(path, limit_bytes));
  HIPPOCRYPT_TRY(std::string text, notes::decode_bytes(bytes, "UTF-8"));
  const std::size_t valid = std::min(valid_utf8_prefix(text), text.find('\0'));
  if (valid == text.size()) return text;
  const auto line = 1 + std::ranges::count(text.substr(0, valid), '\n');
  return Error{
      Errc::invalid_config,
      fmt::format(
          "{}:{}: the text is not UTF-8; save the file as UTF-8, or replace it if it is damaged",
          path.string(), line)};
}

std::string explain_toml_error(std::string_view text, std::size_t number,
                               std::string_view description) {
  const std::string_view line = line_of(text, number);
  if (escapes_in_quotes(line)) return backslash_advice;
  if (has_curly_quotes(line))
    return "the quotation marks are those of a word processor; use \" or '";
  if (has_decimal_comma(line)) return "numbers have a decimal point, not a comma";
  return std::string{description};
}

}  // namespace hippocrypt::app
