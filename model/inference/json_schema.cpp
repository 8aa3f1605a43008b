#include "model/inference/json_schema.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <optional>
#include <utility>

#include "base/file.hpp"
#include "base/ordered_json.hpp"
#include "model/files/json.hpp"
#include "model/inference/schema/value_check.hpp"

namespace hippocrypt::model {
namespace schemas {
namespace {

constexpr std::size_t max_value_depth = 64;
/// A recursive schema is unrolled to this many levels, or to fewer if it grows too large.
constexpr int max_recursion = 4;
/// Unique items may come in any order if there are so few values, and else in the enum's order.
constexpr std::size_t max_unordered_values = 10;

/// Each function leads from a node to the one after what it describes. If nothing fits, no text
/// reaches that node, and the automaton drops whatever depends on it.
class GraphBuilder {
 public:
  using Node = ByteGraph::Node;

  GraphBuilder(const Value& root, int recursion, Budget& budget)
      : reader_{root, budget}, budget_{budget}, recursion_{recursion} {}

  Node value(const Schemas& schemas, Node from) {
    const Node end = graph_.add();
    for (Shape& shape : reader_.shapes(schemas)) {
      if (!budget_.holds(graph_)) break;
      if (const auto values = fitting_values(reader_, shape)) {
        for (const Value* each : *values) graph_.skip(text(from, each->dump()), end);
        continue;
      }
      keep_apart(reader_, shape);
      add_types(shape, from, end);
    }
    return end;
  }

  bool has_met_recursion() const { return has_met_recursion_; }
  ByteGraph take() { return std::move(graph_); }

 private:
  Node text(Node from, std::string_view bytes) {
    const bool has_room =
        budget_.require(graph_.size() + bytes.size() <= Budget::max_nodes) && budget_.holds(graph_);
    return has_room ? graph_.text(from, bytes) : from;
  }

  void add_types(const Shape& shape, Node from, Node end) {
    const Types written = reader_.written_types(shape);
    if ((written & types::null) != 0) graph_.skip(text(from, "null"), end);
    if ((written & types::boolean) != 0) {
      for (const char* word : {"true", "false"}) graph_.skip(text(from, word), end);
    }
    if ((written & types::number) != 0) {
      const bool are_integers = (written & types::fraction) == 0;
      graph_.skip(add_numbers(graph_, from, number_range(shape), are_integers, budget_), end);
    }
    if ((written & types::string) != 0) {
      graph_.skip(add_strings(graph_, from, texts_of(reader_, shape), budget_), end);
    }
    if ((written & (types::array | types::object)) == 0 || !open_container(shape)) return;
    if ((written & types::array) != 0) graph_.skip(array(shape, from), end);
    if ((written & types::object) != 0) graph_.skip(object(shape, from), end);
    open_.pop_back();
  }

  NumberRange number_range(const Shape& shape) {
    NumberRange range = reader_.range(shape);
    for (const Value* format : reader_.all(shape, "format")) {
      if (*format != "int32") continue;
      range.of_number.raise({-0x1p31L, false});
      range.of_negation.raise({-0x1p31L, true});
    }
    return range;
  }

  /// Returns false if the same container is open too often already.
  bool open_container(const Shape& shape) {
    Schemas contents;
    for (const char* keyword : {"properties", "additionalProperties", "items", "prefixItems"}) {
      for (const Value* each : reader_.all(shape, keyword)) contents.push_back(each);
    }
    const auto levels = std::ranges::count(open_, contents);
    has_met_recursion_ = has_met_recursion_ || levels > 0;
    if (levels >= recursion_ || !budget_.require(open_.size() < max_value_depth)) return false;
    open_.push_back(std::move(contents));
    return true;
  }

  Node object(const Shape& shape, Node from) {
    const std::vector<std::string> names = reader_.names(shape);
    const std::set<std::string> required = reader_.required(shape);
    const std::set<std::string> declared{names.begin(), names.end()};
    for (const std::string& name : required) {
      if (declared.contains(name)) continue;
      budget_.fail(Errc::unsupported,
                   "required names \"" + shortened(name) + "\", which is not among the properties");
    }
    if (names.empty() && (reader_.all(shape, "properties").empty() ||
                          !reader_.all(shape, "additionalProperties").empty())) {
      return dictionary(shape, from);
    }
    Node none = text(from, "{");  // No property has been written here,
    Node some = graph_.add();     // and at least one here.
    for (const std::string& name : names) {
      if (shape.never.contains(name) || !budget_.holds(graph_)) continue;
      const Node begin = graph_.add(), joined = graph_.add();
      graph_.skip(none, begin);
      graph_.skip(text(some, ","), begin);
      graph_.skip(property(shape, name, begin), joined);
      if (required.contains(name) || shape.always.contains(name)) {
        none = graph_.add();
      } else {
        graph_.skip(some, joined);
      }
      some = joined;
    }
    const Node last = graph_.add();
    graph_.skip(none, last);
    graph_.skip(some, last);
    return text(last, "}");
  }

  Node property(const Shape& shape, const std::string& name, Node from) {
    const Value key(name);
    if (!surely_fits(reader_, key, reader_.all(shape, "propertyNames"))) return graph_.add();
    std::string outer = budget_.enter("the property \"" + shortened(name) + "\"");
    const Node end = value(reader_.property(shape, name), text(from, key.dump() + ":"));
    budget_.enter(std::move(outer));
    return end;
  }

  /// Adds an object whose names the model chooses.
  Node dictionary(const Shape& shape, Node from) {
    static const Value is_string{{"type", "string"}};
    Schemas of_names = reader_.all(shape, "propertyNames");
    of_names.push_back(&is_string);
    const Node open = text(from, "{"), entry = graph_.add(), last = graph_.add();
    graph_.skip(open, last);
    graph_.skip(open, entry);
    const Node colon = text(value(of_names, entry), ":");
    const Node after = value(reader_.all(shape, "additionalProperties"), colon);
    graph_.skip(text(after, ","), entry);
    graph_.skip(after, last);
    return text(last, "}");
  }

  Node array(const Shape& shape, Node from) {
    Count count = reader_.count(shape, "minItems", "maxItems");
    const std::size_t prefix = reader_.prefix_size(shape);
    if (prefix > 0 && reader_.item(shape, prefix).empty()) {  // A tuple gets no untyped items.
      const std::size_t size = std::max(prefix, count.least);
      count.most = std::min(count.most.value_or(size), size);
    }
    const Node open = text(from, "["), last = graph_.add();
    if (count.has(0)) graph_.skip(open, last);
    if (reader_.has_unique_items(shape) && count.most.value_or(2) > 1) {
      const std::vector<std::string> values = distinct_items(shape);
      values.size() <= max_unordered_values ? add_subsets(values, count, open, last)
                                            : add_ordered_subsets(values, count, open, last);
      return text(last, "]");
    }
    // Without a limit, the last of these items repeats.
    const std::size_t items = count.most.value_or(std::max(count.least, prefix + 1));
    Node next = open, begin = open;
    for (std::size_t i = 0; i < items && budget_.holds(graph_); ++i) {
      begin = graph_.add();
      graph_.skip(next, begin);
      const Node after = value(reader_.item(shape, i), begin);
      if (count.has(i + 1)) graph_.skip(after, last);
      next = text(after, ",");
    }
    if (!count.most) graph_.skip(next, begin);
    return text(last, "]");
  }

  /// Returns the texts of the values that the items of an array can have, each once.
  std::vector<std::string> distinct_items(const Shape& shape) {
    std::vector<std::string> texts;
    std::set<std::string> seen;
    for (const Shape& item : reader_.shapes(reader_.item(shape, 0))) {
      const std::optional<Schemas> values = fitting_values(reader_, item);
      if (!values || reader_.prefix_size(shape) > 0) {
        budget_.refuse("uniqueItems", " unless the items are an enum; remove it");
        break;
      }
      for (const Value* each : *values) {
        if (seen.insert(equality_key(*each, budget_)).second) texts.push_back(each->dump());
      }
    }
    return texts;
  }

  /// Each set of values that have been written, as bits, has a node.
  void add_subsets(const std::vector<std::string>& values, const Count& count, Node open,
                   Node last) {
    std::vector<Node> after(std::size_t{1} << values.size());
    for (Node& node : after) node = graph_.add();
    for (std::size_t used = 0; used < after.size(); ++used) {
      const auto size = static_cast<std::size_t>(std::popcount(used));
      if (count.has(size)) graph_.skip(after[used], last);
      if (count.most && size >= *count.most) continue;
      const Node next = used == 0 ? open : text(after[used], ",");
      for (std::size_t i = 0; i < values.size(); ++i) {
        const std::size_t more = used | std::size_t{1} << i;
        if (more != used) graph_.skip(text(next, values[i]), after[more]);
      }
    }
  }

  /// Each value is written or skipped in turn, and each number of items so far has a node.
  void add_ordered_subsets(const std::vector<std::string>& values, const Count& count, Node open,
                           Node last) {
    const std::size_t largest = count.most.value_or(count.least);
    std::map<std::size_t, Node> before{{0, open}};
    for (const std::string& item : values) {
      std::map<std::size_t, Node> next;
      const auto link = [&](Node from, std::size_t size) {
        if (!next.contains(size)) next[size] = graph_.add();
        graph_.skip(from, next[size]);
      };
      for (const auto& [size, node] : before) {
        if (!budget_.holds(graph_)) return;
        link(node, size);
        if (count.most == size) continue;
        const Node after = text(node, item);
        if (count.has(size + 1)) graph_.skip(after, last);
        link(text(after, ","), std::min(size + 1, largest));
      }
      before = std::move(next);
    }
  }

  ShapeReader reader_;
  Budget& budget_;
  int recursion_;
  bool has_met_recursion_ = false;
  std::vector<Schemas> open_;  ///< what the enclosing objects and arrays contain
  ByteGraph graph_;
};

/// Rejects a document that restricts nothing, which is more likely the wrong file than a schema.
void check_root(const Value& root, Budget& budget) {
  if (!root.is_object()) return budget.fail(Errc::malformed, "a schema must be an object");
  check_keywords(root, budget);
  for (const char* name : {"type", "enum", "const", "$ref", "allOf", "anyOf", "oneOf"}) {
    if (root.contains(name)) return;
  }
  if (implied_types(root) != 0) return;
  budget.fail(Errc::unsupported, "a schema needs a type, an enum or anyOf");
}

Result<ByteAutomaton> compile(const Value& document) {
  for (int recursion = max_recursion;; --recursion) {
    Budget budget;
    const Value& root = unwrapped(document, budget);
    check_root(root, budget);
    GraphBuilder builder{root, recursion, budget};
    const ByteGraph::Node end = builder.value({&root}, ByteGraph::start);
    if (const std::optional<Error>& error = budget.error()) {
      const bool may_shrink = builder.has_met_recursion() && recursion > 1;
      if (error->code == Errc::limit_exceeded && may_shrink) continue;
      return *error;
    }
    ByteAutomaton automaton{builder.take(), end};
    if (automaton.start() != ByteAutomaton::dead) return automaton;
    return Error{Errc::malformed,
                 "no value that can be written fits the schema; look for limits that contradict "
                 "each other, or a required property that refers to itself"};
  }
}

}  // namespace
}  // namespace schemas

Result<ByteAutomaton> json_automaton(std::string_view schema, const std::string& source) {
  if (schema.size() > max_schema_bytes) {
    return Error{Errc::limit_exceeded, source + ": the schema is too large; the limit is 1 MiB"};
  }
  HIPPOCRYPT_TRY_VOID(parse_json(schema, source));  // for its limits; it forgets the keys' order
  Result<ByteAutomaton> automaton = schemas::compile(parse_ordered_json(schema, max_json_depth));
  if (!automaton) return automaton.error().with_detail(source + ": " + automaton.error().detail);
  return automaton;
}

Result<std::string> read_schema_file(const std::string& path) {
  HIPPOCRYPT_TRY(std::string schema, read_text_file(path, max_schema_bytes));
  HIPPOCRYPT_TRY_VOID(json_automaton(schema, path));
  return schema;
}

}  // namespace hippocrypt::model
