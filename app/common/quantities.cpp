#include "app/common/quantities.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>

namespace hippocrypt::app {

std::string bytes_text(double bytes) {
  if (!std::isfinite(bytes)) return "-";
  const char* units[] = {"B", "kB", "MB", "GB", "TB", "PB"};
  std::size_t unit = 0;
  while (bytes >= 999.5 && unit + 1 < std::size(units)) {
    bytes /= 1000;
    ++unit;
  }
  if (unit == 0) return fmt::format("{:.0f} B", bytes);
  return fmt::format("{:.{}f} {}", bytes, bytes < 10 ? 2 : bytes < 100 ? 1 : 0, units[unit]);
}

std::string duration_text(double seconds) {
  if (!std::isfinite(seconds) || seconds < 0) return "-";
  if (seconds < 10) return fmt::format("{:.2f} s", seconds);
  if (seconds < 100) return fmt::format("{:.1f} s", seconds);
  const auto whole = static_cast<std::uint64_t>(std::min(std::round(seconds), 1e15));
  if (whole < 3600) return fmt::format("{} m {:02} s", whole / 60, whole % 60);
  return fmt::format("{} h {:02} m", whole / 3600, whole / 60 % 60);
}

std::string utc_text(std::int64_t unix_time_s) {
  if (unix_time_s < 0 || unix_time_s > 253'402'300'799) return "-";  // year 9999
  return fmt::format("{:%Y-%m-%d %H:%M:%S}", fmt::gmtime(static_cast<std::time_t>(unix_time_s)));
}

std::string change_text(double before, double after) {
  const double change = 100 * (after / before - 1);
  return std::isfinite(change) ? fmt::format("{:+.2f} %", change) : std::string{"-"};
}

std::string figure_text(double value, int digits, const char* otherwise) {
  return std::isfinite(value) ? fmt::format("{:.{}f}", value, digits) : std::string{otherwise};
}

std::string budget_text(double budget) {
  return std::isfinite(budget) ? fmt::format("{:g}", budget) : std::string{"unlimited"};
}

std::string budget_figure(double value) {
  return std::isfinite(value) ? epsilon_text(value) : "unlimited";
}

}  // namespace hippocrypt::app
