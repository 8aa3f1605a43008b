#pragma once
// Parses JSON from outside and keeps the order of its keys.

#include <cstddef>
#include <nlohmann/json.hpp>
#include <string_view>

namespace hippocrypt {

/// Returns a discarded value if the text is not JSON, or is nested deeper than `max_depth`. Use it
/// instead of ordered_json::parse, which compares each key of an object with all earlier ones.
nlohmann::ordered_json parse_ordered_json(std::string_view text, std::size_t max_depth = 64);

}  // namespace hippocrypt
