#include "app/settings/schema.hpp"

#include <cmath>

#include "app/settings/reading_rows.hpp"

namespace hippocrypt::app {
namespace {

using namespace federation::settings;
using nlohmann::ordered_json;

ordered_json typed(const char* type) {
  ordered_json schema;
  schema["type"] = type;
  return schema;
}

ordered_json table_schema() {
  return {
      {"type", "object"}, {"additionalProperties", false}, {"properties", ordered_json::object()}};
}

ordered_json notes_schema(const ordered_json& path, const std::vector<std::string>& types);

/// What the value of a field is, without its default.
struct FieldSchema {
  ordered_json operator()(const Whole& field) const {
    return {{"type", "integer"}, {"minimum", field.rule.low}, {"maximum", field.rule.high}};
  }
  ordered_json operator()(const Real& field) const {
    const RealRule& rule = field.rule;
    const bool may_be_infinite = std::isinf(rule.high) && rule.includes_high();
    ordered_json schema = typed("number");
    if (may_be_infinite) schema["type"] = {"number", "null"};
    schema[rule.includes_low() ? "minimum" : "exclusiveMinimum"] = rule.low;
    if (std::isfinite(rule.high)) {
      schema[rule.includes_high() ? "maximum" : "exclusiveMaximum"] = rule.high;
    }
    return schema;
  }
  ordered_json operator()(const Flag&) const { return typed("boolean"); }
  ordered_json operator()(const Choice& field) const {
    return {{"type", "string"}, {"enum", field.words}};
  }
  ordered_json operator()(const Text& field) const {
    if (field.words.empty()) return typed("string");
    return {{"type", "string"}, {"enum", field.words}};
  }
  ordered_json operator()(const Notes&) const {
    return notes_schema(typed("string"), {"string", "object"});
  }
  ordered_json operator()(const Paths&) const {
    const ordered_json path{{"type", {"string", "array"}}, {"items", typed("string")}};
    ordered_json schema = notes_schema(path, {"string", "array", "object"});
    schema["items"] = typed("string");
    return schema;
  }
  ordered_json operator()(const Words& field) const {
    if (field.known.empty()) return {{"type", "array"}, {"items", typed("string")}};
    return {{"type", "array"}, {"items", {{"type", "string"}, {"enum", field.known}}}};
  }
  ordered_json operator()(const Values&) const {
    ordered_json schema = typed("array");
    schema["items"]["type"] = {"string", "number", "boolean"};
    return schema;
  }
  ordered_json operator()(const FormedList&) const {
    return {{"type", "array"}, {"items", typed("string")}};
  }
  ordered_json operator()(const auto&) const { return typed("string"); }
};

ordered_json notes_schema(const ordered_json& path, const std::vector<std::string>& types) {
  ordered_json schema = table_schema();
  schema["type"] = types;
  schema["properties"]["path"] = path;
  notes::ReadOptions options;
  for (const Row& row : reading_rows(options)) {
    ordered_json& property = schema["properties"][row.key];
    property = std::visit(FieldSchema{}, row.field);
    property["description"] = row.help;
  }
  for (const char* key : {"label", "case"})
    schema["properties"][key].update({{"type", {"string", "array"}}, {"items", typed("string")}});
  schema["properties"]["within"]["type"] = {"string", "integer"};
  return schema;
}

}  // namespace

ordered_json schema_of(const std::vector<SectionReference>& sections) {
  ordered_json file;
  file["$schema"] = "http://json-schema.org/draft-07/schema#";
  file.update(table_schema());
  for (const SectionReference& section : sections) {
    ordered_json table = table_schema();
    if (*section.about != '\0') table["description"] = plain_text(section.about);
    for (const Row& row : section.rows) {
      ordered_json& property = table["properties"][row.key];
      property = std::visit(FieldSchema{}, row.field);
      property["description"] =
          plain_text((section.is_basic(row) ? "Basic setting: " : "") + std::string{row.help} +
                     "; default: " + default_text(row));
      if (section.is_basic(row)) property["x-basic"] = true;
      if (row.is_required() && row.meaning != nullptr) table["required"].push_back(row.key);
    }
    if (section.name == "encryption") {
      ordered_json alias = table["properties"]["oracle"];
      alias.erase("x-basic");
      alias["description"] = "the compute backend; an alias of oracle";
      table["properties"]["backend"] = std::move(alias);
    }
    const std::size_t dot = section.name.find('.');  // a section within another
    ordered_json& parent =
        dot == std::string::npos ? file : file["properties"][section.name.substr(0, dot)];
    const std::string name = dot == std::string::npos ? section.name : section.name.substr(dot + 1);
    parent["properties"][name] = section.is_list
                                     ? ordered_json{{"type", "array"}, {"items", std::move(table)}}
                                     : std::move(table);
  }
  return file;
}

}  // namespace hippocrypt::app
