#pragma once
// Writes a string as JSON.

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace hippocrypt::notes {

/// Returns what nlohmann::json::dump() does, which is slow to start for the many short strings that
/// need no escapes.
inline std::string json_string(std::string_view text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (!std::ranges::all_of(text, is_plain)) return nlohmann::json(text).dump();
  std::string quoted(text.size() + 2, '"');
  text.copy(&quoted[1], text.size());
  return quoted;
}

}  // namespace hippocrypt::notes
