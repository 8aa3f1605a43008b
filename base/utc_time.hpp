#pragma once
// Writes times as ISO 8601 does.

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <chrono>
#include <string>

namespace hippocrypt {

/// Returns a time as 2024-03-31T08:15:00Z.
inline std::string iso_time(std::chrono::system_clock::time_point time) {
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}",
                     fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
}

inline std::string iso_time_now() { return iso_time(std::chrono::system_clock::now()); }

}  // namespace hippocrypt
