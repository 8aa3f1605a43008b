#pragma once
// Internal to cli/console: reads JSON of any shape without throwing.

#include <nlohmann/json.hpp>
#include <string>
#include <vector>
#include "hippocrypt/result.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::cli {

using Json = nlohmann::ordered_json;

/// Returns a field of an object, or null.
Json field_in(const Json& body, const char* key);
/// Returns an empty text where the field is missing or is no text.
std::string text_in(const Json& body, const char* key);
std::vector<std::string> texts_in(const Json& body, const char* key);
bool is_set(const Json& body, const char* key);
/// Returns the options for reading notes, which have the keys of a configuration.
notes::ReadOptions reading_in(const Json& body);

/// Prints a value on one line, and replaces bytes that are not UTF-8.
std::string json_line(const Json& value);
/// Returns the answer to a request that only succeeds or fails.
Result<Json> done(const Status& status);

}  // namespace hippocrypt::cli
