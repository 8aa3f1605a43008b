#pragma once
// Bytes, durations and times as people read them.

#include <concepts>
#include <cstdint>
#include <string>

#include "privacy/statement/figures.hpp"

namespace hippocrypt::app {

/// "950 B", "21.3 MB": three digits, powers of 1000.
std::string bytes_text(double bytes);
std::string bytes_text(std::integral auto bytes) { return bytes_text(static_cast<double>(bytes)); }
/// "0.42 s", "3 m 58 s", "2 h 05 m"; "-" for a number that is not finite.
std::string duration_text(double seconds);
/// "2026-01-31 12:00:00" in UTC; "-" for what no calendar has.
std::string utc_text(std::int64_t unix_time_s);

/// "+1.25 %"
std::string change_text(double before, double after);

/// With so many decimals; `otherwise` for what is not finite.
std::string figure_text(double value, int digits = 4, const char* otherwise = "-");
/// "8", "0.5" or "unlimited".
std::string budget_text(double budget);
using privacy::delta_text;
using privacy::epsilon_text;
/// As epsilon_text, or "unlimited".
std::string budget_figure(double value);

}  // namespace hippocrypt::app
