#pragma once
// The members of one JSON object or array, without a tree: keys keep their order, and numbers stay
// as they are written.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

enum class JsonType : std::uint8_t { null, boolean, number, string, array, object };

/// Returns "a string", "an array" and so on.
std::string_view to_string(JsonType type);

struct JsonField {
  std::string name;  ///< empty in an array
  JsonType type = JsonType::null;
  std::string value = {};  ///< a string's text; compact JSON for all other types

  bool is_nested() const { return type == JsonType::array || type == JsonType::object; }
};

/// Replaces the NaN that Python writes by null, and its Infinity by a string. split_json does too.
std::string as_strict_json(std::string_view json);

using WantsJsonField = std::function<bool(const std::string& name)>;

/// Returns the members of an array, or those of an object that `wants` asks for; all without it.
/// Errors: malformed (neither of them, nested more than 64 deep), limit_exceeded (hundreds of
/// thousands of members).
Result<std::vector<JsonField>> split_json(std::string_view json, const WantsJsonField& wants = {});

}  // namespace hippocrypt::notes
