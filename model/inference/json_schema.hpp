#pragma once
// What a JSON Schema allows, as an automaton that a text can be written along.

#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/inference/byte_automaton.hpp"

namespace hippocrypt::model {

inline constexpr std::size_t max_schema_bytes = std::size_t{1} << 20;

/// Returns an automaton whose texts all validate against `schema`: without white space, with the
/// properties of an object in the schema's order. docs/reference/json-schemas.md lists the
/// keywords. Errors, with `source` in front: malformed (no schema, or one that no value fits);
/// unsupported (a keyword that cannot be guaranteed, or a reference to itself); limit_exceeded (too
/// large).
Result<ByteAutomaton> json_automaton(std::string_view schema, const std::string& source);

/// Returns the text of a file with such a schema. Errors: the same, and those of read_text_file.
Result<std::string> read_schema_file(const std::string& path);

}  // namespace hippocrypt::model
