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

constexpr char format_digit = '\1', format_optional_digit = '\2';  // XML holds neither

/// Returns the literals of the format for positive numbers, with a mark in the place of each digit.
std::optional<std::string> id_format_places(std::string_view format) {
  std::string places;
  while (!format.empty() && format.front() != ';') {
    const char c = format.front();
    format.remove_prefix(1);
    if (c == '"') {
      places.append(cut_at(format, '"'));
    } else if (c == '\\' && !format.empty() && (format.front() & 0x80) == 0) {
      places.push_back(format.front());
      format.remove_prefix(1);
    } else if (c == '0' || c == '#') {
      places.push_back(c == '0' ? format_digit : format_optional_digit);
    } else if (c == '-' || c == ' ') {
      places.push_back(c);
    } else {
      return {};
    }
  }
  if (places.find(format_digit) == std::string::npos) return {};
  return places;
}

std::string fill_id_format(std::string_view digits, std::string places) {
  const std::size_t first = std::min(places.find(format_digit), places.find(format_optional_digit));
  for (std::size_t i = places.size(); i-- > 0;) {
    if (places[i] != format_digit && places[i] != format_optional_digit) continue;
    // The first place takes all the digits that are left.
    const std::size_t count = i == first ? digits.size() : std::min<std::size_t>(digits.size(), 1);
    const std::string_view padding = places[i] == format_digit ? "0" : "";
    places.replace(i, 1, count == 0 ? padding : digits.substr(digits.size() - count));
    digits.remove_suffix(count);
  }
  return places;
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
  std::size_t characters = 0, pairs = 0;  // Excel counts UTF-16 units, other programs characters.
  for (const char c : text) {
    if ((c & 0xC0) != 0x80) ++characters;
    if ((c & 0xF8) == 0xF0) ++pairs;
  }
  return characters == most || characters + pairs == most;
}

bool is_id_format(std::string_view format) {
  constexpr std::size_t longest = 64;
  return format.size() <= longest && id_format_places(format).has_value();
}

std::string number_cell_text(std::string_view stored, std::string_view format) {
  const auto is_whole = [](std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, is_digit);
  };
  std::string text = plain_id(stored);
  if (!is_whole(text)) {
    // Excel stores 17 digits and shows 15: 4711.1000000000004 is 4711.1.
    const auto value = parse_number<double>(stored);
    if (value) text = plain_id(fmt::format("{:.15g}", *value));
  }
  const auto places = id_format_places(format);
  return places && is_whole(text) ? fill_id_format(text, *places) : text;
}

}  // namespace hippocrypt::notes
