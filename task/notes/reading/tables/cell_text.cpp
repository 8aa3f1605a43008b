#include "task/notes/reading/tables/cell_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "base/text.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t cell_escape_size = 7;  // _x000D_

/// Returns the UTF-16 unit of the escape with which `text` begins.
std::optional<std::uint32_t> cell_escape_at(std::string_view text) {
  if (text.size() < cell_escape_size || !text.starts_with("_x") || text[6] != '_') return {};
  return parse_number<std::uint32_t>(text.substr(2, 4), 16);
}

}  // namespace

void decode_cell_escapes(std::string& text) {
  if (text.find("_x") == std::string::npos) return;
  std::string decoded;
  for (std::string_view rest = text; !rest.empty();) {
    const auto unit = cell_escape_at(rest);
    if (!unit) decoded.push_back(rest.front());
    rest.remove_prefix(unit ? cell_escape_size : 1);
    if (!unit || *unit == 0) continue;
    std::uint32_t code = *unit;
    const std::uint32_t low = cell_escape_at(rest).value_or(0);
    if ((code & 0xFC00) == 0xD800 && (low & 0xFC00) == 0xDC00) {
      code = 0x10000 + ((code & 0x3FF) << 10) + (low & 0x3FF);
      rest.remove_prefix(cell_escape_size);
    }
    decoded += utf8_of(code);
  }
  text.swap(decoded);
}

bool fills_cell(std::string_view text) {
  constexpr std::size_t most = 32'767;
  if (text.size() < most) return false;
  // Excel counts UTF-16 units, other programs characters.
  const std::size_t characters = count_characters(text);
  const auto pairs = std::ranges::count_if(text, [](char c) { return (c & 0xF8) == 0xF0; });
  return characters == most || characters + static_cast<std::size_t>(pairs) == most;
}

std::string plain_number(std::string_view stored) {
  std::string text = plain_id(stored);
  const auto value = parse_number<double>(stored);
  if (!value || std::ranges::all_of(text, is_digit)) return text;
  // Excel stores 17 digits and shows 15: 4711.1000000000004 is 4711.1.
  return plain_id(fmt::format("{:.15g}", *value));
}

}  // namespace hippocrypt::notes
