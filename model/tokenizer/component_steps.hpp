#pragma once
// Takes the components of a tokenizer.json apart into their steps.

#include "hippocrypt/result.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {

/// The component `key` as the list of its steps: none for null, the `members` of a "Sequence".
/// Errors: malformed.
Result<std::vector<JsonObject>> steps_of(const JsonObject& root, const std::string& key,
                                         const std::string& members);

std::string type_of(const JsonObject& step);

/// "the normalizer NFKC is not supported; …"
Error unsupported_step(const JsonObject& root, const std::string& key, const JsonObject& step);

/// Returns whether the "pattern" is this plain text, and no regular expression.
bool has_plain_pattern(const JsonObject& component, std::string_view text);

/// The regular expression of a Split: text, or since version 2.0 of the file an object with it.
Result<std::string> regex_of(const JsonObject& split);

}  // namespace hippocrypt::model
