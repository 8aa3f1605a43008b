#pragma once
// Reads a column of dates as days since 1970.

#include <compare>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

/// Holds the days that a date may mean: one, or those of a month or a year.
struct DaySpan {
  int first = 0, last = 0;
  auto operator<=>(const DaySpan&) const = default;
};

class DateColumn {
 public:
  /// Finds the column that is `given` as NAME, NAME:dmy or NAME:mdy, or else by a usual name.
  /// `owner` names the table in messages. Errors: invalid_config.
  static Result<DateColumn> find(std::span<const std::string> names, std::string_view given,
                                 std::string_view owner);
  /// Returns the NAME of what is given.
  static std::string_view name_in(std::string_view given);

  /// Every cell must be inspected, and `check_order` must pass, before a day is read.
  void inspect(std::string_view cell, std::size_t line);
  /// The cells must prove one order of day and month wherever it matters. One patient's dates can
  /// therefore stop the reading, but never change another's. Errors: invalid_config.
  Status check_order() const;
  std::optional<DaySpan> days_of(std::string_view cell) const;

  std::size_t place = 0;
  std::string name;

 private:
  bool is_order_given_ = false, has_day_first_ = false, has_month_first_ = false;
  std::optional<std::size_t> ambiguous_line_;
};

/// Returns a date as 2024-03-31, 2024-03 or 2024.
std::string iso_date(DaySpan days);

}  // namespace hippocrypt::notes
