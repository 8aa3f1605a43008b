// Shows a number in one of Excel's formats (ECMA-376, part 1, section 18.8.31).

#include <fmt/format.h>

#include <cmath>
#include <ctime>
#include <iomanip>
#include <sstream>
#include <vector>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "base/trim.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/tables/cell_text.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view digit_places = "0#?";

/// Holds a part of a format between semicolons.
struct FormatSection {
  std::string text;
  std::string codes;  ///< has each byte of the text in lower case, or a quote for a literal one
  std::string_view condition;
  bool has_layout = false;  ///< a colour, a condition, a currency or padding

  void replace(std::size_t at, std::size_t count, std::string_view literal) {
    text.replace(at, count, literal);
    codes.replace(at, count, literal.size(), '"');
  }
  void add(std::string_view literal) { replace(text.size(), 0, literal); }
};

std::vector<FormatSection> format_sections(std::string_view format) {
  std::vector<FormatSection> sections(1);
  while (!format.empty()) {
    const char c = format.front();
    format.remove_prefix(1);
    FormatSection& section = sections.back();
    section.has_layout |= c == '[' || c == '_' || c == '*';
    if (c == ';') {
      sections.emplace_back();
    } else if (c == '"') {
      section.add(cut_at(format, '"'));
    } else if (c == '[') {
      std::string_view inside = cut_at(format, ']');
      if (inside.find_first_of("<=>") == 0) section.condition = inside;
      if (has_word("h hh m mm s ss", lower(inside))) return format_sections(unknown_format);
      if (inside.starts_with('$')) section.add(cut_at(inside, '-').substr(1));
    } else if ((c == '\\' || c == '_' || c == '*') && !format.empty()) {
      if (c == '\\') section.add(format.substr(0, 1));
      format.remove_prefix(1);
      while (c != '\\' && !format.empty() && is_utf8_continuation(format[0]))
        format.remove_prefix(1);
    } else {
      section.text += c;
      section.codes += to_lower(c);
    }
  }
  return sections;
}

/// Without conditions, the sections are for positive numbers, negative ones, zero and text.
FormatSection section_for(double value, std::vector<FormatSection> sections) {
  if (sections.size() > 1 && sections.back().codes.contains('@')) sections.pop_back();
  if (sections.size() > 1 && sections[0].condition.empty()) {
    sections[0].condition = sections.size() == 2 ? ">=0" : ">0";
    sections[1].condition = "<0";
  }
  for (const FormatSection& section : sections) {
    const std::string_view sign =
        section.condition.substr(0, section.condition.find_first_not_of("<=>"));
    const double limit = parse_number<double>(section.condition.substr(sign.size())).value_or(0);
    if (sign.empty() || sign.contains(value < limit ? '<' : value > limit ? '>' : '='))
      return section;
  }
  return sections.back();
}

/// Writes digits into the places before `end`, from the right. The first place takes all the rest.
void fill_whole_places(std::string_view digits, std::size_t end, FormatSection& section) {
  const std::size_t first = section.codes.find_first_of(digit_places);
  for (std::size_t i = end; i-- > 0;) {
    if (!digit_places.contains(section.codes[i])) continue;
    const std::size_t count = i == first ? digits.size() : std::min<std::size_t>(digits.size(), 1);
    const std::string_view padding = section.codes[i] == '0' ? "0" : "";
    section.replace(i, 1, count == 0 ? padding : digits.substr(digits.size() - count));
    digits.remove_suffix(count);
  }
}

/// Writes the decimals, without their final zeros, into the places that are left.
void fill_decimal_places(std::string_view digits, FormatSection& section) {
  digits = digits.substr(0, digits.find_last_not_of('0') + 1);
  for (std::size_t i = 0; (i = section.codes.find_first_of(digit_places)) != digits.npos;) {
    const std::string_view padding = section.codes[i] == '0' ? "0" : "";
    section.replace(i, 1, digits.empty() ? padding : digits.substr(0, 1));
    if (!digits.empty()) digits.remove_prefix(1);
  }
}

/// A comma between places groups thousands, and one after the last place divides by a thousand.
std::string decimal_text(double value, FormatSection section) {
  const std::string& codes = section.codes;
  value *= std::pow(100, std::ranges::count(codes, '%'));
  bool has_groups = false;
  for (std::size_t i = 0; (i = codes.find(',', codes.find_first_of(digit_places))) != codes.npos;) {
    const bool is_last = codes.find_first_of(digit_places, i) == codes.npos;
    has_groups |= !is_last;
    if (is_last) value /= 1000;
    section.replace(i, 1, "");
  }
  const std::size_t point = std::min(codes.find('.'), codes.size());
  const auto decimals = static_cast<std::size_t>(std::ranges::count_if(
      codes.substr(point), [](char code) { return digit_places.contains(code); }));
  // Excel computes with 15 decimal digits, so that 1.005 is rounded to 1.01.
  const auto kept = [](double number) { return fmt::format("{:.15g}", number); };
  const double scaled = parse_number<double>(kept(value * std::pow(10, decimals))).value_or(0);
  const std::string digits = fmt::format("{:0>{}}", plain_id(kept(std::round(scaled))), decimals);
  std::string whole = digits == "0" ? "" : digits.substr(0, digits.size() - decimals);
  for (std::size_t i = whole.size(); has_groups && i > 3;) whole.insert(i -= 3, ",");
  if (point < codes.size() && codes.find_first_of(digit_places) > point)
    section.replace(point, 0, std::exchange(whole, {}));
  fill_whole_places(whole, point, section);
  fill_decimal_places(digits.substr(digits.size() - decimals), section);
  return section.text;
}

/// Gives the codes of dates in strftime's notation. "n" stands for minutes, and "i" for the hours
/// before AM or PM.
constexpr std::pair<std::string_view, std::string_view> date_codes[] = {
    {"yyy yyyy", "%Y"}, {"y yy", "%y"}, {"mmmm", "%B"}, {"mmm", "%b"}, {"mm", "%m"}, {"m", "%-m"},
    {"dddd", "%A"},     {"ddd", "%a"},  {"dd", "%d"},   {"d", "%-d"},  {"hh", "%H"}, {"h", "%-H"},
    {"ii", "%I"},       {"i", "%-I"},   {"nn", "%M"},   {"n", "%-M"},  {"ss", "%S"}, {"s", "%-S"}};

/// `days` count from the last day of 1899 but one.
std::optional<std::string> date_text(double days, FormatSection section) {
  constexpr double days_before_1970 = 25'569, days_before_10000 = 2'958'466;
  const std::time_t seconds = std::llround((days - days_before_1970) * 86'400);
  std::tm time{};
  if (days >= days_before_10000 || gmtime_r(&seconds, &time) == nullptr) return {};
  std::string& codes = section.codes;
  if (const std::size_t at = codes.find("am/pm"); at != codes.npos) {
    section.replace(at, 5, time.tm_hour < 12 ? "AM" : "PM");
    std::ranges::replace(codes, 'h', 'i');
  }
  char before = '\0';
  for (std::size_t at = 0; (at = codes.find_first_of("ymdhis")) != codes.npos;) {
    std::string code = codes.substr(at, codes.find_first_not_of(codes[at], at) - at);
    const std::size_t next = codes.find_first_of("ymdhis", at + code.size());
    if (before == 'h' || before == 'i' || (next != codes.npos && codes[next] == 's'))
      std::ranges::replace(code, 'm', 'n');
    before = code.front();
    const std::string notation{look_up_word<date_codes>(code)};
    if (notation.empty()) return {};
    section.replace(at, code.size(),
                    (std::ostringstream{} << std::put_time(&time, notation.c_str())).str());
  }
  return codes.contains('0') ? std::nullopt : std::optional{section.text};
}

/// Excel shows eleven characters. A whole number keeps all its digits, as it may be a code.
std::string general_text(std::string_view plain, double value) {
  if (value == std::floor(value) || value < 1e-9) return std::string{plain};
  const auto decimals =
      static_cast<std::size_t>(std::clamp(9 - std::floor(std::log10(value)), 0., 9.));
  return plain_id(decimal_text(value, format_sections("0." + std::string(decimals, '#')).front()));
}

}  // namespace

std::string id_in_format(std::string plain, std::string_view format) {
  constexpr std::size_t longest = 64;
  if (format == "@" || format.size() > longest || !std::ranges::all_of(plain, is_digit))
    return plain;
  FormatSection section = format_sections(format).front();
  if (section.has_layout || !section.codes.contains('0') ||
      section.codes.find_first_not_of("0# -\"") != section.codes.npos)
    return plain;
  fill_whole_places(plain, section.codes.size(), section);
  return section.text;
}

std::optional<std::string> shown_number(std::string_view plain, std::string_view format,
                                        double first_day) {
  constexpr double largest = 1e50;
  const auto value = parse_number<double>(plain);
  if (!value || !(std::abs(*value) < largest)) return {};
  const double size = std::abs(*value);
  FormatSection section = section_for(*value, format_sections(format));
  const std::string& codes = section.codes;
  const bool has_minus = *value < 0 && section.condition != "<0";
  if (const std::size_t at = std::min(codes.find("general"), codes.find('@')); at != codes.npos) {
    const std::string general = general_text(plain.substr(*value < 0 ? 1 : 0), size);
    section.replace(at, codes[at] == '@' ? 1 : std::string_view{"general"}.size(), general);
  } else if (codes.find_first_of("ymdhs") != codes.npos) {
    return *value < 0 ? std::nullopt : date_text(first_day + *value, section);
  } else if (codes.starts_with("0.0") && codes.ends_with("0e+00")) {
    return fmt::format("{:.{}E}", *value, codes.find('e') - 2);
  } else if (codes.find_first_of("/e") != codes.npos) {
    return {};
  } else {
    section.text = decimal_text(size, section);
  }
  const bool is_zero = section.text.find_first_of("123456789") == section.text.npos;
  return (has_minus && !is_zero ? "-" : "") + std::string{without_outer_spaces(section.text)};
}

}  // namespace hippocrypt::notes
