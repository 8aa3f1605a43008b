#pragma once
// Validates the values of an enum, and keeps the branches of a oneOf apart.

#include "model/inference/schema/shape.hpp"
#include "model/inference/schema/text_language.hpp"

namespace hippocrypt::model::schemas {

/// Returns strings that satisfy the lengths, patterns and formats of a shape.
TextLanguage texts_of(ShapeReader& reader, const Shape& shape);

/// Returns whether every validator accepts `value`.
bool surely_fits(ShapeReader& reader, const Value& value, const Schemas& schemas);

/// Returns the values of a shape's const or enum that surely fit it; nothing if it has neither.
std::optional<Schemas> fitting_values(ShapeReader& reader, const Shape& shape);

/// Returns a text that is the same for values that JSON Schema calls equal.
std::string equality_key(const Value& value, Budget& budget);

/// Makes sure that nothing written for a shape without listed values fits one of its exclusions, if
/// need be by always writing a tag or never writing an optional property. Refuses the schema if
/// that cannot be shown.
void keep_apart(ShapeReader& reader, Shape& shape);

}  // namespace hippocrypt::model::schemas
