#pragma once
// Resolves references and combinations: a schema becomes a list of alternatives without either.

#include <set>
#include <string>
#include <vector>

#include "model/inference/schema/keywords.hpp"
#include "model/inference/schema/number_graph.hpp"

namespace hippocrypt::model::schemas {

/// Schemas that all apply to one value.
using Schemas = std::vector<const Value*>;

/// One alternative of a schema. Its properties and items are resolved only when they are needed.
struct Shape {
  /// Schemas that the value must not fit: that of a "not", or the other branches of a "oneOf".
  struct Exclusion {
    const Value* others = nullptr;      ///< the value of the keyword
    const Value* own_branch = nullptr;  ///< null for "not"
  };

  Types types = types::any;
  Schemas parts;  ///< the value must satisfy the keywords of each, combinations aside
  std::vector<Exclusion> exclusions;
  /// These optional properties are always or never written, to tell the branches of a oneOf apart.
  std::set<std::string> always, never;
};

/// Answers what the parts of a shape demand together.
class ShapeReader {
 public:
  /// Both must outlive the reader.
  ShapeReader(const Value& root, Budget& budget) : root_{root}, budget_{budget} {}
  Budget& budget() { return budget_; }

  /// Returns the alternatives of a value that fits all `schemas`; none after an error.
  std::vector<Shape> shapes(const Schemas& schemas);

  /// Returns the value of `keyword` in each part that has it.
  Schemas all(const Shape& shape, const std::string& keyword);
  /// Returns the schemas that an exclusion rules out.
  Schemas excluded(const Shape::Exclusion& exclusion);
  /// Returns the types that are generated. A shape that names none has those of its keywords, or
  /// else the scalar ones.
  Types written_types(const Shape& shape);
  /// Returns the values of the first const or enum, which the other keywords may still reject.
  std::optional<Schemas> listed_values(const Shape& shape);
  Count count(const Shape& shape, const std::string& least, const std::string& most);
  NumberRange range(const Shape& shape);

  /// Returns the names of the declared properties, in their order.
  std::vector<std::string> names(const Shape& shape);
  std::set<std::string> required(const Shape& shape);
  Schemas property(const Shape& shape, const std::string& name);
  /// Returns how many items at the start of an array have schemas of their own.
  std::size_t prefix_size(const Shape& shape);
  Schemas item(const Shape& shape, std::size_t index);
  bool has_unique_items(const Shape& shape);

 private:
  void narrow(std::vector<Shape>& shapes, const Value& schema, int depth);
  void add_part(std::vector<Shape>& shapes, const Value& schema);
  void branch(std::vector<Shape>& shapes, const Value& branches, bool is_exclusive, int depth);
  const Value* resolve(const std::string& reference);

  const Value& root_;
  Budget& budget_;
  std::set<const Value*> checked_;
};

}  // namespace hippocrypt::model::schemas
