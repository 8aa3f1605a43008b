#pragma once
// Helpers for writing results as JSON.

#include <iosfwd>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text_table.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::app {

/// Writes `value` indented and with a newline. Bytes that are not UTF-8 are replaced, numbers that
/// are not finite become null.
void print_json(std::ostream& out, const nlohmann::ordered_json& value);

/// Returns a list of {code, level, text}.
nlohmann::ordered_json notices_json(const std::vector<Notice>& notices);

/// Null where there is no value.
template <class Value>
nlohmann::ordered_json or_null(const std::optional<Value>& value) {
  return value ? nlohmann::ordered_json(*value) : nlohmann::ordered_json(nullptr);
}

}  // namespace hippocrypt::app
