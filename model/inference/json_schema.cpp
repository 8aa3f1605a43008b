#include "model/inference/json_schema.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "model/files/json.hpp"

namespace hippocrypt::model {
namespace {

using Ordered = nlohmann::ordered_json;
using Node = ByteGraph::Node;

constexpr std::size_t max_nodes = 100'000;
constexpr int max_depth = 64;

/// Keywords that describe and do not restrict.
constexpr std::array<std::string_view, 12> descriptions{
    "title",    "description", "default",    "examples", "$schema",   "$id",
    "$comment", "$defs",       "deprecated", "readOnly", "writeOnly", "definitions"};

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// How often something may stand in a row.
struct Count {
  std::size_t least = 0;
  std::optional<std::size_t> most;
};

class Compiler {
 public:
  Compiler(const Ordered& root, const std::string& source) : root_{root}, source_{source} {}

  Result<ByteAutomaton> compile() {
    HIPPOCRYPT_TRY(const Node end, value(root_, ByteGraph::start, 0));
    return ByteAutomaton{std::move(graph_), end};
  }

 private:
  Error error(Errc code, const std::string& detail) const {
    return {code, source_ + ": " + detail};
  }

  /// Each of these leads from one node to the one behind what it describes.
  Result<Node> value(const Ordered& schema, Node from, int depth) {
    if (!schema.is_object()) return error(Errc::malformed, "a schema must be an object");
    if (depth > max_depth) {
      return error(Errc::unsupported, "a schema that refers to itself has no longest text");
    }
    if (graph_.size() > max_nodes) {
      return error(Errc::limit_exceeded, "the schema is too large; lower its counts and lengths");
    }
    if (schema.contains("$ref")) return reference(schema, from, depth);
    if (schema.contains("const")) return one_of(Ordered::array({schema["const"]}), from);
    if (schema.contains("enum")) return one_of(schema["enum"], from);
    for (const char* name : {"anyOf", "oneOf"}) {
      if (!schema.contains(name)) continue;
      HIPPOCRYPT_TRY_VOID(only(schema, {name}));
      return any_of(schema[name], from, depth);
    }
    if (!schema.contains("type")) {
      return error(Errc::unsupported, "a schema needs a type, an enum or anyOf");
    }
    const Ordered& type = schema["type"];
    if (type.is_string()) return typed(type.get<std::string>(), schema, from, depth);
    if (!type.is_array() || type.empty()) return error(Errc::malformed, "type must be a string");
    Ordered choices = Ordered::array();
    for (const Ordered& each : type) {
      choices.push_back(each == "null" ? Ordered::object() : schema);
      choices.back()["type"] = each;
    }
    return any_of(choices, from, depth);
  }

  /// Refuses keywords that would be broken without a word.
  Status only(const Ordered& schema, std::initializer_list<std::string_view> known) const {
    for (const auto& [name, unused] : schema.items()) {
      if (is_among(name, known)) continue;
      if (std::find(descriptions.begin(), descriptions.end(), name) != descriptions.end()) continue;
      return error(Errc::unsupported,
                   "'" + shortened(name) + "' cannot be enforced during generation; remove it");
    }
    return {};
  }

  Result<Node> typed(const std::string& type, const Ordered& schema, Node from, int depth) {
    if (type == "object") return object(schema, from, depth);
    if (type == "array") return array(schema, from, depth);
    if (type == "string") return string(schema, from);
    HIPPOCRYPT_TRY_VOID(only(schema, {"type"}));
    if (type == "boolean") return one_of(Ordered::array({true, false}), from);
    if (type == "null") return one_of(Ordered::array({nullptr}), from);
    if (type == "integer") return integer(from);
    if (type == "number") return number(from);
    return error(Errc::malformed, "'" + shortened(type) + "' is not a JSON type");
  }

  Result<Node> reference(const Ordered& schema, Node from, int depth) {
    HIPPOCRYPT_TRY_VOID(only(schema, {"$ref"}));
    const std::string name = schema["$ref"].is_string() ? schema["$ref"].get<std::string>() : "";
    for (const std::string section : {"$defs", "definitions"}) {
      const std::string prefix = "#/" + section + "/";
      if (!name.starts_with(prefix) || !root_.contains(section)) continue;
      const Ordered& all = root_[section];
      const auto found = all.is_object() ? all.find(name.substr(prefix.size())) : all.end();
      if (found != all.end()) return value(*found, from, depth + 1);
    }
    return error(Errc::malformed, "$ref '" + shortened(name) + "' names nothing in $defs");
  }

  Result<Node> one_of(const Ordered& values, Node from) {
    if (!values.is_array() || values.empty()) {
      return error(Errc::malformed, "enum must be a list with at least one value");
    }
    const Node end = graph_.add();
    for (const Ordered& each : values) graph_.skip(graph_.text(from, each.dump()), end);
    return end;
  }

  Result<Node> any_of(const Ordered& schemas, Node from, int depth) {
    if (!schemas.is_array() || schemas.empty()) {
      return error(Errc::malformed, "anyOf must be a list with at least one schema");
    }
    const Node end = graph_.add();
    for (const Ordered& schema : schemas) {
      HIPPOCRYPT_TRY(const Node behind, value(schema, from, depth + 1));
      graph_.skip(behind, end);
    }
    return end;
  }

  Result<Node> object(const Ordered& schema, Node from, int depth) {
    HIPPOCRYPT_TRY_VOID(only(schema, {"type", "properties", "required", "additionalProperties"}));
    if (!schema.contains("properties") || !schema["properties"].is_object()) {
      return error(Errc::unsupported, "an object needs properties");
    }
    const Ordered required = schema.value("required", Ordered::array());
    if (!required.is_array()) return error(Errc::malformed, "required must be a list");
    for (const Ordered& name : required) {
      if (name.is_string() && schema["properties"].contains(name.get<std::string>())) continue;
      return error(Errc::unsupported, "required names " + shortened(name.dump()) +
                                          ", which is not among the properties");
    }
    Node none = graph_.text(from, "{");  // behind no property yet
    std::optional<Node> some;            // behind at least one
    for (const auto& [name, property] : schema["properties"].items()) {
      const std::string key = Ordered(name).dump() + ":";
      const Node begin = graph_.add();
      graph_.skip(graph_.text(none, key), begin);
      if (some) graph_.skip(graph_.text(*some, "," + key), begin);
      HIPPOCRYPT_TRY(const Node behind, value(property, begin, depth + 1));
      const bool is_optional =
          std::find(required.begin(), required.end(), Ordered(name)) == required.end();
      const Node joined = graph_.add();
      graph_.skip(behind, joined);
      if (is_optional && some) graph_.skip(*some, joined);
      some = joined;
      if (!is_optional) none = graph_.add();  // which nothing reaches
    }
    const Node end = graph_.add();
    graph_.skip(graph_.text(none, "}"), end);
    if (some) graph_.skip(graph_.text(*some, "}"), end);
    return end;
  }

  Result<Node> array(const Ordered& schema, Node from, int depth) {
    HIPPOCRYPT_TRY_VOID(only(schema, {"type", "items", "minItems", "maxItems"}));
    if (!schema.contains("items")) return error(Errc::unsupported, "an array needs items");
    HIPPOCRYPT_TRY(const Count count, count_of(schema, "minItems", "maxItems"));
    const Node open = graph_.text(from, "[");
    const Node end = graph_.add();
    if (count.least == 0) graph_.skip(graph_.text(open, "]"), end);
    if (count.most == 0) return end;
    HIPPOCRYPT_TRY(Node behind, value(schema["items"], open, depth + 1));
    const auto next = [&](Node item) -> Result<Node> {
      return value(schema["items"], graph_.text(item, ","), depth + 1);
    };
    HIPPOCRYPT_TRY(behind, repeat(behind, {count.least, count.most}, next));
    graph_.skip(graph_.text(behind, "]"), end);
    return end;
  }

  /// One is there already; `next` adds another.
  template <class Next>
  Result<Node> repeat(Node first, Count count, const Next& next) {
    Node node = first;
    std::size_t there = 1;
    for (; there < count.least; ++there) {
      HIPPOCRYPT_TRY(node, next(node));
    }
    if (!count.most) {
      const Node loop = graph_.add();
      graph_.skip(node, loop);
      HIPPOCRYPT_TRY(const Node behind, next(loop));
      graph_.skip(behind, loop);
      return loop;
    }
    const Node end = graph_.add();
    for (; there < *count.most; ++there) {
      graph_.skip(node, end);
      HIPPOCRYPT_TRY(node, next(node));
    }
    graph_.skip(node, end);
    return end;
  }

  Result<Count> count_of(const Ordered& schema, const char* least, const char* most) const {
    const auto read = [&](const char* name, std::size_t otherwise) -> Result<std::size_t> {
      if (!schema.contains(name)) return otherwise;
      if (schema[name].is_number_unsigned()) return schema[name].get<std::size_t>();
      return error(Errc::malformed, std::string{name} + " must be a whole number from 0");
    };
    Count count;
    HIPPOCRYPT_TRY(count.least, read(least, 0));
    if (schema.contains(most)) {
      HIPPOCRYPT_TRY(count.most, read(most, 0));
    }
    if (count.most && *count.most < count.least) {
      return error(Errc::malformed, std::string{most} + " is less than " + least);
    }
    return count;
  }

  Result<Node> string(const Ordered& schema, Node from) {
    HIPPOCRYPT_TRY_VOID(only(schema, {"type", "minLength", "maxLength"}));
    HIPPOCRYPT_TRY(const Count count, count_of(schema, "minLength", "maxLength"));
    const Node open = graph_.text(from, "\"");
    const Node end = graph_.add();
    if (count.least == 0) graph_.skip(graph_.text(open, "\""), end);
    if (count.most == 0) return end;
    const auto next = [this](Node node) -> Result<Node> {
      if (graph_.size() > max_nodes) {
        return error(Errc::limit_exceeded, "minLength or maxLength is too large");
      }
      return character(node);
    };
    HIPPOCRYPT_TRY(const Node first, next(open));
    HIPPOCRYPT_TRY(const Node behind, repeat(first, count, next));
    graph_.skip(graph_.text(behind, "\""), end);
    return end;
  }

  /// One character in a string: itself, in UTF-8, or with a backslash where it needs one.
  Node character(Node from) {
    const Node end = graph_.add();
    graph_.step(from, 0x20, '"' - 1, end);
    graph_.step(from, '"' + 1, '\\' - 1, end);
    graph_.step(from, '\\' + 1, 0x7E, end);
    const Node escape = graph_.text(from, "\\");
    for (const char c : std::string_view{"\"\\nrt"}) graph_.skip(graph_.text(escape, {&c, 1}), end);
    // The ranges of RFC 3629, section 4.
    const Node last = graph_.add(), third = graph_.add(), second = graph_.add();
    graph_.step(last, 0x80, 0xBF, end);
    graph_.step(third, 0x80, 0xBF, last);
    graph_.step(second, 0x80, 0xBF, third);
    const auto begin = [&](int lead, int last_lead, int low, int high, Node behind) {
      const Node node = graph_.add();
      graph_.step(from, static_cast<std::uint8_t>(lead), static_cast<std::uint8_t>(last_lead),
                  node);
      graph_.step(node, static_cast<std::uint8_t>(low), static_cast<std::uint8_t>(high), behind);
    };
    graph_.step(from, 0xC2, 0xDF, last);
    begin(0xE0, 0xE0, 0xA0, 0xBF, last);
    begin(0xE1, 0xEC, 0x80, 0xBF, last);
    begin(0xED, 0xED, 0x80, 0x9F, last);
    begin(0xEE, 0xEF, 0x80, 0xBF, last);
    begin(0xF0, 0xF0, 0x90, 0xBF, third);
    begin(0xF1, 0xF3, 0x80, 0xBF, third);
    begin(0xF4, 0xF4, 0x80, 0x8F, third);
    return end;
  }

  Node digits(Node from) {
    const Node loop = graph_.add();
    graph_.step(from, '0', '9', loop);
    graph_.step(loop, '0', '9', loop);
    return loop;
  }

  Node integer(Node from) {
    const Node unsigned_part = graph_.add(), end = graph_.add(), more = graph_.add();
    graph_.skip(from, unsigned_part);
    graph_.skip(graph_.text(from, "-"), unsigned_part);
    graph_.step(unsigned_part, '0', '0', end);
    graph_.step(unsigned_part, '1', '9', more);
    graph_.step(more, '0', '9', more);
    graph_.skip(more, end);
    return end;
  }

  Node number(Node from) {
    const Node whole = integer(from), fraction = graph_.add(), end = graph_.add();
    graph_.skip(whole, fraction);
    graph_.skip(digits(graph_.text(whole, ".")), fraction);
    graph_.skip(fraction, end);
    const Node exponent = graph_.text(fraction, "e"), magnitude = graph_.add();
    graph_.skip(exponent, magnitude);
    graph_.skip(graph_.text(exponent, "-"), magnitude);
    graph_.skip(digits(magnitude), end);
    return end;
  }

  const Ordered& root_;
  const std::string& source_;
  ByteGraph graph_;
};

}  // namespace

Result<ByteAutomaton> json_automaton(std::string_view schema, const std::string& source) {
  HIPPOCRYPT_TRY_VOID(parse_json(schema, source));  // for its limits; it forgets the keys' order
  const Ordered root = Ordered::parse(schema);
  return Compiler{root, source}.compile();
}

std::string lists_schema(const std::vector<std::string>& names) {
  Ordered properties = Ordered::object();
  for (const std::string& name : names) {
    properties[name] = {
        {"type", "array"}, {"items", {{"type", "string"}, {"minLength", 1}}}, {"minItems", 1}};
  }
  return Ordered{{"type", "object"}, {"properties", std::move(properties)}}.dump();
}

}  // namespace hippocrypt::model
