#pragma once
// Jinja's values, held as JSON, and the operators, filters, methods and tests on them.

#include <cstdint>
#include <string>
#include <string_view>

#include "model/files/json.hpp"

namespace hippocrypt::model::jinja {

/// No value may take more memory than about this.
inline constexpr std::size_t max_value_bytes = std::size_t{64} << 10;

inline Json undefined() { return Json::value_t::discarded; }
bool is_true(const Json& value);

// These throw Failure for what is not supported, and Json::exception for a wrong type.

std::string printed(const Json& value);
/// Returns the list that a loop over `value` visits.
Json elements(const Json& value);
/// Applies an operator ("+", "[]", "[:]"), a function, filter or method ("trim") or a test ("is
/// none") to a list of operands.
Json operate(const std::string& name, const Json& operands);

}  // namespace hippocrypt::model::jinja
