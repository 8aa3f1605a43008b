#pragma once
// Reads a date that is written as 2024-03-31.

#include <chrono>
#include <optional>
#include <string_view>

#include "base/parse.hpp"

namespace hippocrypt {

/// Returns nothing unless the text is a day of the calendar in exactly that form.
inline std::optional<std::chrono::sys_days> parse_iso_date(std::string_view text) {
  if (text.size() != 10 || text[4] != '-' || text[7] != '-') return {};
  const auto year = parse_number<std::uint16_t>(text.substr(0, 4));
  const auto month = parse_number<unsigned>(text.substr(5, 2));
  const auto day = parse_number<unsigned>(text.substr(8, 2));
  if (!year || !month || !day) return {};
  const auto date = std::chrono::year{*year} / std::chrono::month{*month} / std::chrono::day{*day};
  if (!date.ok()) return {};
  return std::chrono::sys_days{date};
}

}  // namespace hippocrypt
