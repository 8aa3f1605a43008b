#include "model/inference/schema/keywords.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <string_view>

#include "model/files/json.hpp"

namespace hippocrypt::model::schemas {
namespace {

/// Describes the value of a keyword.
struct ValueForm {
  const char* words;
  bool (*holds)(const Value&);
};

struct Keyword {
  ValueForm form;
  Types applies_to = 0;  ///< 0: to every type
};

bool is_schema(const Value& value) { return value.is_object() || value.is_boolean(); }

bool is_list_of_names(const Value& value) {
  return value.is_array() &&
         std::all_of(value.begin(), value.end(), [](const Value& v) { return v.is_string(); });
}

const std::map<std::string_view, Keyword>& supported_keywords() {
  constexpr ValueForm anything{"", [](const Value&) { return true; }};
  constexpr ValueForm one_schema{"a schema", is_schema};
  constexpr ValueForm text{"a string", [](const Value& v) { return v.is_string(); }};
  constexpr ValueForm number{"a number", [](const Value& v) { return v.is_number(); }};
  constexpr ValueForm flag{"true or false", [](const Value& v) { return v.is_boolean(); }};
  constexpr ValueForm object{"an object", [](const Value& v) { return v.is_object(); }};
  constexpr ValueForm count{"a whole number from 0",
                            [](const Value& v) { return v.is_number_unsigned(); }};
  constexpr ValueForm list{"a list with at least one entry",
                           [](const Value& v) { return v.is_array() && !v.empty(); }};
  constexpr ValueForm bound{"a number",
                            [](const Value& v) { return v.is_number() || v.is_boolean(); }};
  constexpr ValueForm positive{"a number above 0",
                               [](const Value& v) { return v.is_number() && v.get<double>() > 0; }};
  constexpr ValueForm items{"a schema",
                            [](const Value& v) { return is_schema(v) || v.is_array(); }};
  constexpr ValueForm type{"a string or a list of strings", [](const Value& v) {
                             return v.is_string() || (is_list_of_names(v) && !v.empty());
                           }};
  static const std::map<std::string_view, Keyword> keywords{
      {"type", {type}},
      {"const", {anything}},
      {"enum", {list}},
      {"$ref", {text}},
      {"allOf", {list}},
      {"anyOf", {list}},
      {"oneOf", {list}},
      {"not", {one_schema}},
      {"discriminator", {anything}},
      {"minimum", {number, types::number}},
      {"maximum", {number, types::number}},
      {"exclusiveMinimum", {bound, types::number}},
      {"exclusiveMaximum", {bound, types::number}},
      {"multipleOf", {positive, types::number}},
      {"minLength", {count, types::string}},
      {"maxLength", {count, types::string}},
      {"pattern", {text, types::string}},
      {"format", {text, types::string}},
      {"items", {items, types::array}},
      {"prefixItems", {list, types::array}},
      {"additionalItems", {one_schema, types::array}},
      {"minItems", {count, types::array}},
      {"maxItems", {count, types::array}},
      {"uniqueItems", {flag, types::array}},
      {"properties", {object, types::object}},
      {"required", {{"a list of names", is_list_of_names}, types::object}},
      {"additionalProperties", {one_schema, types::object}},
      {"propertyNames", {one_schema, types::object}}};
  return keywords;
}

/// Returns whether a keyword only describes. OpenAPI's "nullable" is among these, because a JSON
/// Schema validator ignores it and would reject the null.
bool is_annotation(std::string_view name) {
  static const std::set<std::string_view> names{"$anchor",
                                                "$comment",
                                                "$defs",
                                                "$id",
                                                "$schema",
                                                "contentMediaType",
                                                "default",
                                                "definitions",
                                                "deprecated",
                                                "description",
                                                "enumNames",
                                                "errorMessage",
                                                "example",
                                                "examples",
                                                "externalDocs",
                                                "id",
                                                "markdownDescription",
                                                "nullable",
                                                "propertyOrdering",
                                                "readOnly",
                                                "title",
                                                "writeOnly",
                                                "xml"};
  return names.contains(name) || name.starts_with("x-");
}

/// Returns whether an unsupported keyword is one that validators know.
bool is_standard_constraint(std::string_view name) {
  static const std::set<std::string_view> names{"$dynamicRef",
                                                "$recursiveRef",
                                                "contains",
                                                "dependencies",
                                                "dependentRequired",
                                                "dependentSchemas",
                                                "if",
                                                "maxProperties",
                                                "minProperties",
                                                "patternProperties",
                                                "unevaluatedItems",
                                                "unevaluatedProperties"};
  return names.contains(name);
}

Types types_named(const Value& name) {
  static const std::map<std::string_view, Types> names{
      {"null", types::null},     {"boolean", types::boolean}, {"integer", types::integer},
      {"number", types::number}, {"string", types::string},   {"array", types::array},
      {"object", types::object}};
  const auto found = names.find(name.get_ref<const std::string&>());
  return found == names.end() ? 0 : found->second;
}

void check_order(const Value& schema, const std::string& least, const std::string& most,
                 Budget& budget) {
  const Value *low = member(schema, least), *high = member(schema, most);
  if (low != nullptr && high != nullptr && high->get<double>() < low->get<double>()) {
    budget.fail(Errc::malformed, most + " is less than " + least);
  }
}

/// Returns what one level of a wrapper holds, or null if `value` is not a wrapper.
const Value* wrapped_in(const Value& value) {
  if (member(value, "properties") != nullptr || member(value, "$ref") != nullptr) return nullptr;
  for (const char* name : {"response_format", "json_schema", "function", "text", "format", "schema",
                           "parameters", "input_schema", "tools", "functions"}) {
    const Value* inner = member(value, name);
    if (inner != nullptr && inner->is_structured()) return inner;
  }
  return nullptr;
}

}  // namespace

const Value* member(const Value& object, const std::string& name) {
  const auto found = object.find(name);
  return found == object.end() ? nullptr : &*found;
}

const Value& unwrapped(const Value& document, Budget& budget) {
  const Value* value = &document;
  for (;;) {
    const bool is_list_of_tools =
        value->is_array() && !value->empty() && wrapped_in(value->front()) != nullptr;
    if (is_list_of_tools && value->size() > 1) {
      budget.fail(Errc::unsupported, "the list has several tools; keep the one to generate");
    }
    const Value* inner = is_list_of_tools ? &value->front() : wrapped_in(*value);
    if (inner == nullptr) return *value;
    value = inner;
  }
}

void check_keywords(const Value& schema, Budget& budget) {
  const bool lists_values = schema.contains("enum") || schema.contains("const");
  for (const auto& [name, value] : schema.items()) {
    const auto keyword = supported_keywords().find(name);
    if (keyword == supported_keywords().end()) {
      // An unknown word may be a misspelled constraint, which matters unless the values are listed.
      if (is_annotation(name) || (lists_values && !is_standard_constraint(name))) continue;
      return budget.refuse(shortened(name), "; remove it");
    }
    const ValueForm& form = keyword->second.form;
    if (!form.holds(value)) return budget.fail(Errc::malformed, name + " must be " + form.words);
  }
  if (const Value* type = member(schema, "type")) {
    for (const Value& name : *type) {  // A string is a range of itself.
      if (types_named(name) != 0) continue;
      budget.fail(Errc::malformed,
                  "'" + shortened(name.get<std::string>()) + "' is not a JSON type");
    }
  }
  check_order(schema, "minimum", "maximum", budget);
  check_order(schema, "minLength", "maxLength", budget);
  check_order(schema, "minItems", "maxItems", budget);
}

Types allowed_types(const Value& schema) {
  const Value* type = member(schema, "type");
  if (type == nullptr) return types::any;
  Types allowed = 0;
  for (const Value& name : *type) allowed |= types_named(name);
  return allowed;
}

Types implied_types(const Value& schema) {
  Types implied = 0;
  for (const auto& item : schema.items()) {
    const auto keyword = supported_keywords().find(item.key());
    if (keyword != supported_keywords().end()) implied |= keyword->second.applies_to;
  }
  return implied;
}

Types type_of(const Value& value) {
  if (value.is_number()) {
    const auto number = value.get<double>();
    return number == std::floor(number) ? types::integer : types::fraction;
  }
  if (value.is_null()) return types::null;
  if (value.is_boolean()) return types::boolean;
  if (value.is_string()) return types::string;
  return value.is_array() ? types::array : types::object;
}

}  // namespace hippocrypt::model::schemas
