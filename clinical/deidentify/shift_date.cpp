#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <vector>

#include "base/text.hpp"
#include "clinical/deidentify/lexicon.hpp"
#include "clinical/deidentify/normalize.hpp"
#include "clinical/deidentify/surrogates.hpp"
#include "clinical/deidentify/validators.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr int year_of_dates_without = 2001;

/// Returns the year, month and day so many days later. A day beyond its month's end carries over.
std::array<int, 3> date_after(int year, int month, int day, int days) {
  const std::chrono::sys_days first{std::chrono::year{year} / month / 1};
  const std::chrono::year_month_day date{first + std::chrono::days{day - 1 + days}};
  return {int{date.year()}, static_cast<int>(unsigned{date.month()}),
          static_cast<int>(unsigned{date.day()})};
}

/// 1 to 12; 0: no month. Only English months may be abbreviated.
int month_of(std::string_view word, const Language& language) {
  static const auto plain_names = [] {
    std::map<std::string_view, std::string> names;
    for (const Language& each : date_languages()) {
      for (const std::string_view name : each.months) names[name] = lower(normalize(name).text);
    }
    return names;
  }();
  const std::string written = lower(word);
  for (std::size_t i = 0; i < language.months.size(); ++i) {
    const std::string& name = plain_names.at(language.months[i]);
    const bool is_short = written == name.substr(0, 3) || (written == "sept" && i == 8);
    if (written == name || (is_short && language.months == month_names)) {
      return static_cast<int>(i) + 1;
    }
  }
  return 0;
}

const Language& language_of_month(std::span<const std::string_view> parts, const Language& likely) {
  for (const std::string_view part : parts) {
    if (is_digit(part.front())) continue;
    if (month_of(part, likely) > 0) break;
    for (const Language& language : date_languages()) {
      if (month_of(part, language) > 0) return language;
    }
  }
  return likely;
}

/// Returns the stretches of digits and those of letters, as views into the text.
std::vector<std::string_view> parts_of(std::string_view text) {
  std::vector<std::string_view> parts;
  for (std::size_t at = 0; at < text.size();) {
    const auto belongs = is_digit(text[at]) ? is_digit : is_letter;
    std::size_t end = at;
    while (end < text.size() && belongs(text[end])) ++end;
    if (end > at) parts.push_back(text.substr(at, end - at));
    at = std::max(end, at + 1);
  }
  return parts;
}

/// Which parts are the year, the month and the day; -1: none.
struct Roles {
  int year = -1, month = -1, day = -1;
};

std::string month_like(std::string_view like, int month, const Language& language) {
  std::string name = lower(language.months[static_cast<std::size_t>(month - 1)]);
  if (language.months == month_names && like.size() <= 4 && like.size() < name.size())
    name.resize(3);
  if (like.size() > 1 && is_upper(like[1])) return upper(normalize(name).text);
  if (is_upper(like[0])) name[0] = to_upper(name[0]);
  return name;
}

std::string number_like(std::string_view like, int value) {
  if (like.size() == 4) return fmt::format("{:04}", value);
  if (like.size() == 2 && (like[0] == '0' || value < 10)) return fmt::format("{:02}", value);
  return std::to_string(value);
}

Roles roles_of(std::string_view text, const std::vector<std::string_view>& parts, bool day_first,
               const Language& language) {
  Roles roles;
  std::vector<int> numbers;
  const auto value = [&](int i) { return number_of(parts[static_cast<std::size_t>(i)]); };
  for (int i = 0; i < static_cast<int>(parts.size()); ++i) {
    const std::string_view word = parts[static_cast<std::size_t>(i)];
    // What follows a time's colon is no date.
    if (is_digit(word.front()) && std::string_view{word.end(), text.end()}.starts_with(':')) break;
    if (!is_digit(word.front())) {
      if (roles.month < 0 && month_of(word, language) > 0) roles.month = i;
    } else if (word.size() == 4 && roles.year < 0) {
      roles.year = i;
    } else if (word.size() <= 2 && numbers.size() < 3) {
      numbers.push_back(i);
    } else {
      return {};
    }
  }
  if (roles.month >= 0) {
    if (!numbers.empty()) roles.day = numbers[0];
    if (roles.year < 0 && numbers.size() == 2) roles.year = numbers[1];
    return numbers.size() <= (roles.year >= 0 ? 2U : 1U) ? roles : Roles{};
  }
  if (numbers.size() == 1) {
    roles.month = numbers[0];
    return roles.year >= 0 ? roles : Roles{};
  }
  if (numbers.size() < 2) return {};
  const bool year_first = roles.year == 0;
  const bool swap =
      !year_first && (value(numbers[0]) > 12 || (day_first && value(numbers[1]) <= 12));
  roles.month = numbers[swap ? 1 : 0];
  roles.day = numbers[swap ? 0 : 1];
  if (numbers.size() == 3 && roles.year < 0) roles.year = numbers[2];
  return roles;
}

/// Returns whether the parts that are copied tell nothing, unlike a name or an unknown month.
bool has_harmless_rest(std::string_view date, std::span<const std::string_view> parts,
                       Roles roles) {
  static constexpr std::string_view fillers[] = {"the", "of", "day", "st", "nd", "rd", "th",
                                                 "t",   "de", "del", "er", "年", "月", "日"};
  static const RE2 time{R"((?i)\d\d?:\d\d(:\d\d(\.\d{1,6})?)?\s?([ap]\.?m\.?|Z|[+-]\d\d:?\d\d)?)"};
  for (int i = 0; i < static_cast<int>(parts.size()); ++i) {
    if (i == roles.year || i == roles.month || i == roles.day) continue;
    const std::string_view part = parts[static_cast<std::size_t>(i)];
    const std::string word = lower(part);
    if (is_one_of(fillers, word) || (Lexicon::instance().classes(word) & word_weekday) != 0)
      continue;
    return RE2::FullMatch(std::string{part.begin(), date.end()}, time);
  }
  return true;
}

/// Takes normalised text.
std::string shift_plain_date(std::string_view date, int days, bool day_first,
                             const Language& likely) {
  const auto parts = parts_of(date);
  if (parts.size() == 1 && parts[0] == date && date.size() == 8 && is_numeric_date(date)) {
    const auto [y, m, d] = date_after(number_of(date.substr(0, 4)), number_of(date.substr(4, 2)),
                                      number_of(date.substr(6, 2)), days);
    return fmt::format("{:04}{:02}{:02}", y, m, d);
  }
  const Language& language = language_of_month(parts, likely);
  const Roles roles = roles_of(date, parts, day_first, language);
  if (roles.month < 0 || !has_harmless_rest(date, parts, roles)) return {};
  const auto part = [&](int i) { return parts[static_cast<std::size_t>(i)]; };
  const bool named = !is_digit(part(roles.month).front());
  const int month = named ? month_of(part(roles.month), language) : number_of(part(roles.month));
  const int day = roles.day < 0 ? 15 : number_of(part(roles.day));
  int year = roles.year < 0 ? year_of_dates_without : number_of(part(roles.year));
  const bool short_year = roles.year >= 0 && part(roles.year).size() == 2;
  if (short_year) year += year <= 30 ? 2000 : 1900;
  if (month < 1 || month > 12 || day < 1 || day > 31) return {};
  const auto [y, m, d] = date_after(year, month, day, days);
  std::string out;
  auto copied = date.begin();
  for (int i = 0; i < static_cast<int>(parts.size()); ++i) {
    const std::string_view old = part(i);
    out.append(copied, old.begin());
    copied = old.end();
    if (i == roles.month) {
      out += named ? month_like(old, m, language) : number_like(old, m);
    } else if (i == roles.day) {
      out += number_like(old, d);
    } else if (i == roles.year) {
      out += short_year ? fmt::format("{:02}", y % 100) : std::to_string(y);
    } else if (roles.day >= 0 && i == roles.day + 1 &&
               (old == "st" || old == "nd" || old == "rd" || old == "th")) {
      out += ordinal_suffix(d);
    } else if (lower(old) != "er") {  // The French "1er" would give the day away.
      out += old;
    }
  }
  out.append(copied, date.end());
  return out;
}

}  // namespace

std::string shift_date(std::string_view date, int days, bool day_first, const Language& language) {
  const std::string plain = normalize(date).text;
  // The check for ages over 89 reads only ASCII digits.
  if (only_digits(plain) != only_digits(date)) return {};
  return shift_plain_date(plain, days, day_first, language);
}

}  // namespace hippocrypt::privacy
