// Shows a number in one of Excel's formats (ECMA-376, part 1, section 18.8.31).

#include <fmt/chrono.h>

#include <cmath>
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
  bool has_layout = false;  ///< a colour, a currency or padding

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
      const bool is_condition = inside.find_first_of("<=>") == 0;
      if (is_condition || has_word("h hh m mm s ss", lower(inside)))
        return format_sections(unknown_format);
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

/// Returns the date, the time or both, as the format has them, in ISO 8601.
std::optional<std::string> date_text(double days, const std::string& codes) {
  constexpr double days_before_1970 = 25'569, days_before_10000 = 2'958'466;
  if (days < 0 || days >= days_before_10000) return {};
  const std::tm time = fmt::gmtime(std::time_t{std::llround((days - days_before_1970) * 86'400)});
  if (codes.find_first_of("hs") == codes.npos) return fmt::format("{:%F}", time);
  const std::string date =
      codes.find_first_of("yd") == codes.npos ? "" : fmt::format("{:%F} ", time);
  return date + fmt::format(fmt::runtime(codes.contains('s') ? "{:%T}" : "{:%R}"), time);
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
  // The sections are for positive numbers, negative ones, zero and text.
  const std::vector<FormatSection> sections = format_sections(format);
  std::size_t place = *value > 0 ? 0 : *value < 0 ? 1 : 2;
  if (place >= sections.size() || sections[place].codes.contains('@')) place = 0;
  FormatSection section = sections[place];
  const std::string& codes = section.codes;
  if (const std::size_t at = std::min(codes.find("general"), codes.find('@')); at != codes.npos) {
    const std::string general = general_text(plain.substr(*value < 0 ? 1 : 0), size);
    section.replace(at, codes[at] == '@' ? 1 : std::string_view{"general"}.size(), general);
  } else if (codes.find_first_of("ymdhs") != codes.npos) {
    return date_text(first_day + *value, codes);
  } else if (codes.starts_with("0.0") && codes.ends_with("0e+00")) {
    return fmt::format("{:.{}E}", *value, codes.find('e') - 2);
  } else if (codes.find_first_of("/e") != codes.npos) {
    return {};
  } else {
    section.text = decimal_text(size, section);
  }
  const bool is_zero = section.text.find_first_of("123456789") == section.text.npos;
  return (*value < 0 && place == 0 && !is_zero ? "-" : "") +
         std::string{without_outer_spaces(section.text)};
}

}  // namespace hippocrypt::notes
