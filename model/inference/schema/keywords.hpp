#pragma once
// Knows the keywords of JSON Schema, the forms of their values, and the wrappers around a schema.

#include <nlohmann/json.hpp>

#include "model/inference/schema/budget.hpp"

namespace hippocrypt::model::schemas {

using Value = nlohmann::ordered_json;

/// A set of JSON types, as bits. "number" is `integer | fraction`.
using Types = unsigned;
namespace types {
inline constexpr Types null = 1, boolean = 2, integer = 4, fraction = 8, string = 16, array = 32,
                       object = 64;
inline constexpr Types number = integer | fraction, scalar = null | boolean | number | string,
                       any = scalar | array | object;
}  // namespace types

/// Returns the member of that name, or null if there is none or `object` is not an object.
const Value* member(const Value& object, const std::string& name);

/// Returns the schema inside a response format or a tool of OpenAI's API, else `document` itself.
const Value& unwrapped(const Value& document, Budget& budget);

/// Fails unless each keyword of the object `schema` is supported and has a value of the right form.
void check_keywords(const Value& schema, Budget& budget);

/// Returns the types that the keyword "type" of a checked schema allows.
Types allowed_types(const Value& schema);
/// Returns the types to which the other keywords of a checked schema apply.
Types implied_types(const Value& schema);
Types type_of(const Value& value);

}  // namespace hippocrypt::model::schemas
