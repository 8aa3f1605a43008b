#include "clinical/registry/date_column.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <chrono>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/registry/case_columns.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

std::optional<int> day_number(int year, unsigned month, unsigned day) {
  if (year < 100) year += year < 50 ? 2000 : 1900;
  const auto date = std::chrono::year{year} / std::chrono::month{month} / std::chrono::day{day};
  if (!date.ok()) return {};
  return static_cast<int>(std::chrono::sys_days{date}.time_since_epoch().count());
}

/// Returns 0 for a word that is no month's beginning.
unsigned month_named(std::string_view word) {
  const std::size_t at = find_word("jan feb mar apr may jun jul aug sep oct nov dec", word);
  return at == std::string::npos ? 0 : static_cast<unsigned>(at / 4 + 1);
}

/// Reads a date without its day, or without its month too. Registries write those parts as 99, as
/// 00 or as letters, or leave them out.
std::optional<DaySpan> read_partial_date(std::string_view text) {
  static const std::string year = R"(((?:19|20)\d\d))", blank = R"((?:99|00|xx|un|unk|--|\?\?))";
  static const RE2 year_first{
      fmt::format(R"({0}(?:[-/. ]?(?:(0[1-9]|1[0-2])|{1}))?(?:[-/. ]?{1})?(?:\.0)?)", year, blank)};
  static const RE2 year_last{fmt::format(
      R"((?:{1}[-/. ])*(?:0?([1-9]|1[0-2]|[a-z]{{3,9}})[-/., ]+)?(?:{1}[-/. ])?{0})", year, blank)};
  const std::string cell = lower(text);
  int number = 0;
  std::string word;
  if (!RE2::FullMatch(cell, year_first, &number, &word) &&
      !RE2::FullMatch(cell, year_last, &word, &number))
    return {};
  const unsigned first = parse_number<unsigned>(word).value_or(month_named(word.substr(0, 3)));
  if (first == 0 && !word.empty()) return {};  // "Mai 2023" and "before 2023" are not all of 2023.
  const auto begin = day_number(number, std::max(first, 1U), 1);
  const auto end =
      first % 12 == 0 ? day_number(number + 1, 1, 1) : day_number(number, first + 1, 1);
  if (!begin || !end) return {};
  return DaySpan{*begin, *end - 1};
}

/// Holds what a date is if its day comes before its month, and if it comes after it.
struct DateReadings {
  std::optional<int> day_first = {}, month_first = day_first;
};

DateReadings read_date(std::string_view text) {
  static const RE2 iso{R"(^(\d{4})[-/.](\d\d?)[-/.](\d\d?)(?:$|\D))"};
  static const RE2 compact{R"(^([12]\d{3})(\d\d)(\d\d)(?:\d{4}|\d{6})?(?:$|\D))"};
  static const RE2 numeric{R"(^(\d\d?)([-/.]) ?(\d\d?)[-/.] ?(\d{4}|\d\d)(?:$|\D))"};
  static const RE2 day_month{
      R"(^(?:[a-z]+,? )?(\d\d?)(?:st|nd|rd|th)?[-/. ]*([a-z]{3})[a-z]*[-/., ]*(\d{4}|\d\d)\b)"};
  static const RE2 month_day{R"(^(?:[a-z]+,? )?([a-z]{3})[a-z.]*[- ]+(\d\d?)[a-z]*[-, ]+(\d{4}))"};
  static const RE2 excel{R"(^(\d{5})(?:[.,]\d+)?$)"};
  constexpr int excel_1970 = 25569;
  const std::string cell = lower(text);
  int year = 0, serial = 0;
  unsigned month = 0, day = 0;
  std::string word;
  if (RE2::PartialMatch(cell, iso, &year, &month, &day) ||
      RE2::PartialMatch(cell, compact, &year, &month, &day))
    return {day_number(year, month, day)};
  if (RE2::PartialMatch(cell, excel, &serial)) return {serial - excel_1970};
  if (unsigned a = 0, b = 0; RE2::PartialMatch(cell, numeric, &a, &word, &b, &year)) {
    if (word == "-" && year < 100) return {};  // In 21-03-04, the year may also come first.
    return {day_number(year, b, a), day_number(year, a, b)};
  }
  if (!RE2::PartialMatch(cell, day_month, &day, &word, &year) &&
      !RE2::PartialMatch(cell, month_day, &word, &day, &year))
    return {};
  return {day_number(year, month_named(word), day)};
}

}  // namespace

std::string_view DateColumn::name_in(std::string_view given) {
  if (given.ends_with(":dmy") || given.ends_with(":mdy")) given.remove_suffix(4);
  return given;
}

Result<DateColumn> DateColumn::find(std::span<const std::string> names, std::string_view given,
                                    std::string_view owner) {
  const std::string_view wanted = name_in(given);
  const auto found =
      wanted.empty() ? best_name(names, rank_date_name) : place_of_field(names, wanted);
  if (!found) {
    return Error{Errc::invalid_config,
                 fmt::format("no single column of {} is {} (the columns are {}); name the dates "
                             "with {}",
                             owner, wanted.empty() ? "clearly the date" : "called " + shown(wanted),
                             list_names(names), how_to_set("date", "NOTES_COLUMN=TABLE_COLUMN"))};
  }
  DateColumn column;
  column.place = *found;
  column.name = names[*found];
  column.is_order_given_ = wanted != given;
  column.has_day_first_ = given.ends_with(":dmy");
  return column;
}

void DateColumn::inspect(std::string_view cell, std::size_t line) {
  if (is_order_given_ || cell.find_first_of("-/.") > 2) return;
  const auto [day_first, month_first] = read_date(cell);
  if (day_first == month_first) return;
  has_day_first_ |= !month_first;
  has_month_first_ |= !day_first;
  if (day_first && month_first && !ambiguous_line_) ambiguous_line_ = line;
}

Status DateColumn::check_order() const {
  if (has_day_first_ != has_month_first_ || !(ambiguous_line_ || has_day_first_)) return {};
  return Error{Errc::invalid_config,
               fmt::format("the dates in '{}' do not show whether the day or the month comes "
                           "first{}; write them as 2024-03-31, or add :dmy or :mdy to the column, "
                           "as in {}",
                           shown(name),
                           ambiguous_line_ ? fmt::format(", as in line {}", *ambiguous_line_) : "",
                           how_to_set("date", shown(name) + ":dmy"))};
}

std::optional<DaySpan> DateColumn::days_of(std::string_view cell) const {
  const DateReadings readings = read_date(cell);
  const std::optional<int> day = has_day_first_ ? readings.day_first : readings.month_first;
  return day ? DaySpan{*day, *day} : read_partial_date(cell);
}

std::string iso_date(DaySpan days) {
  const std::chrono::year_month_day date{std::chrono::sys_days{std::chrono::days{days.first}}};
  const std::string whole = fmt::format("{:04}-{:02}-{:02}", int{date.year()},
                                        unsigned{date.month()}, unsigned{date.day()});
  if (days.first == days.last) return whole;
  return whole.substr(0, days.last - days.first < 31 ? whole.rfind('-') : whole.find('-'));
}

}  // namespace hippocrypt::notes
