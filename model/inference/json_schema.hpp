#pragma once
// What a JSON Schema allows, as an automaton that a text can be written along.

#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/inference/byte_automaton.hpp"

namespace hippocrypt::model {

inline constexpr std::size_t max_schema_bytes = std::size_t{1} << 20;

/// The JSON texts that fit `schema`, without white space, the properties of an object in the
/// schema's order and no others. Known are type, enum, const, properties, required, items,
/// minItems, maxItems, minLength, maxLength, anyOf, oneOf and references to $defs; titles and other
/// descriptions change nothing. Errors, with `source` in front: malformed (no schema); unsupported
/// (any other keyword, or a reference to itself, as it could not be kept while writing);
/// limit_exceeded (more than about 100,000 places in the text to tell apart).
Result<ByteAutomaton> json_automaton(std::string_view schema, const std::string& source);

/// The schema of an object in which every name may have a list of texts.
std::string lists_schema(const std::vector<std::string>& names);

}  // namespace hippocrypt::model
