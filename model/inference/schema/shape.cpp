#include "model/inference/schema/shape.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/percent_encoding.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model::schemas {
namespace {

constexpr int max_combination_depth = 64;
constexpr std::size_t max_shapes = 50'000;
constexpr std::size_t visit_work = 16;  ///< of looking up the keywords of one schema

/// Returns the list of schemas for the first items, in the spelling of draft 2020 or of draft 7.
const Value* prefix_of(const Value& part) {
  const Value* items = member(part, "items");
  return items != nullptr && items->is_array() ? items : member(part, "prefixItems");
}

std::size_t copy_work(const Shape& shape) {
  std::size_t work = visit_work + 4 * (shape.parts.size() + shape.exclusions.size());
  for (const std::string& name : shape.always) work += visit_work + name.size();
  return work;
}

}  // namespace

std::vector<Shape> ShapeReader::shapes(const Schemas& schemas) {
  std::vector<Shape> found(1);
  for (const Value* schema : schemas) narrow(found, *schema, 0);
  if (!budget_.spend(visit_work)) found.clear();
  return found;
}

/// Restricts each of `shapes` to what also fits `schema`.
void ShapeReader::narrow(std::vector<Shape>& shapes, const Value& schema, int depth) {
  if (schema.is_boolean() && schema.get<bool>()) return;
  if (schema.is_boolean() || shapes.empty()) return shapes.clear();
  if (!schema.is_object()) budget_.fail(Errc::malformed, "a schema must be an object");
  if (depth > max_combination_depth) {
    budget_.fail(Errc::unsupported, "the schema refers to itself outside any object or array");
  }
  if (!budget_.error() && checked_.insert(&schema).second) check_keywords(schema, budget_);
  if (!budget_.spend(visit_work + schema.size() + 4 * shapes.size())) return shapes.clear();
  if (const Value* reference = member(schema, "$ref")) {
    const Value* target = resolve(reference->get_ref<const std::string&>());
    if (target == nullptr) return shapes.clear();
    narrow(shapes, *target, depth + 1);
  }
  if (const Value* each = member(schema, "allOf")) {
    for (const Value& part : *each) narrow(shapes, part, depth + 1);
  }
  add_part(shapes, schema);
  if (const Value* branches = member(schema, "anyOf")) branch(shapes, *branches, false, depth);
  if (const Value* branches = member(schema, "oneOf")) branch(shapes, *branches, true, depth);
}

void ShapeReader::add_part(std::vector<Shape>& shapes, const Value& schema) {
  const Value* forbidden = member(schema, "not");
  if (forbidden != nullptr && (*forbidden == true || *forbidden == Value::object())) {
    return shapes.clear();
  }
  const Value* tag = member(schema, "discriminator");
  if (tag != nullptr && tag->is_object()) tag = member(*tag, "propertyName");
  if (const Value* type = member(schema, "type")) budget_.spend(type->size());
  const Types allowed = allowed_types(schema);
  for (Shape& shape : shapes) {
    shape.types &= allowed;
    shape.parts.push_back(&schema);
    if (forbidden != nullptr) shape.exclusions.push_back({forbidden, nullptr});
    if (tag == nullptr || !tag->is_string()) continue;
    const auto& name = tag->get_ref<const std::string&>();
    if (budget_.spend(visit_work + name.size())) shape.always.insert(name);
  }
  std::erase_if(shapes, [](const Shape& shape) { return shape.types == 0; });
}

void ShapeReader::branch(std::vector<Shape>& shapes, const Value& branches, bool is_exclusive,
                         int depth) {
  const std::vector<Shape> before = std::exchange(shapes, {});
  std::size_t work = 1;
  for (const Shape& shape : before) work += copy_work(shape);
  for (const Value& own : branches) {
    if (!budget_.require(shapes.size() <= max_shapes) || !budget_.spend(work)) break;
    std::vector<Shape> narrowed = before;
    narrow(narrowed, own, depth + 1);
    for (Shape& shape : narrowed) {
      if (is_exclusive) shape.exclusions.push_back({&branches, &own});
      shapes.push_back(std::move(shape));
    }
  }
}

const Value* ShapeReader::resolve(const std::string& reference) {
  const std::string pointer = percent_decoded(reference, StrayPercent::keep).value();
  const Value* target = pointer == "#" || pointer.starts_with("#/") ? &root_ : nullptr;
  for (std::size_t slash = 1; target != nullptr && slash < pointer.size();) {
    const std::size_t next = std::min(pointer.find('/', slash + 1), pointer.size());
    std::string name;
    for (std::size_t i = slash + 1; i < next; ++i) {
      name += pointer[i] != '~' ? pointer[i] : pointer[++i] == '1' ? '/' : '~';
    }
    budget_.spend(name.size() + target->size());
    std::size_t index = target->size();
    std::from_chars(name.data(), name.data() + name.size(), index);
    target =
        target->is_array() && index < target->size() ? &(*target)[index] : member(*target, name);
    slash = next;
  }
  if (target == nullptr) {
    budget_.fail(Errc::malformed,
                 "$ref '" + shortened(reference) + "' names nothing in this schema");
  }
  return target;
}

Schemas ShapeReader::all(const Shape& shape, const std::string& keyword) {
  Schemas found;
  for (const Value* part : shape.parts) {
    if (!budget_.spend(1 + part->size())) break;
    if (const Value* value = member(*part, keyword)) found.push_back(value);
  }
  return found;
}

Schemas ShapeReader::excluded(const Shape::Exclusion& exclusion) {
  if (exclusion.own_branch == nullptr) return {exclusion.others};
  Schemas others;
  if (!budget_.spend(exclusion.others->size())) return others;
  for (const Value& other : *exclusion.others) {
    if (&other != exclusion.own_branch) others.push_back(&other);
  }
  return others;
}

Types ShapeReader::written_types(const Shape& shape) {
  if (!all(shape, "type").empty()) return shape.types;
  Types implied = 0;
  for (const Value* part : shape.parts) {
    if (budget_.spend(4 * part->size())) implied |= implied_types(*part);
  }
  return implied != 0 ? implied : types::scalar;
}

std::optional<Schemas> ShapeReader::listed_values(const Shape& shape) {
  if (const Schemas only = all(shape, "const"); !only.empty()) return Schemas{only.front()};
  const Schemas lists = all(shape, "enum");
  if (lists.empty()) return std::nullopt;
  Schemas values;
  if (!budget_.spend(lists.front()->size())) return values;
  for (const Value& value : *lists.front()) values.push_back(&value);
  return values;
}

Count ShapeReader::count(const Shape& shape, const std::string& least, const std::string& most) {
  Count merged;
  for (const Value* value : all(shape, least)) {
    merged.least = std::max(merged.least, value->get<std::size_t>());
  }
  for (const Value* value : all(shape, most)) {
    const auto limit = value->get<std::size_t>();
    merged.most = std::min(merged.most.value_or(limit), limit);
  }
  return merged;
}

NumberRange ShapeReader::range(const Shape& shape) {
  NumberRange merged;
  const auto read = [](const Value& part, const char* closed, const char* open, long double sign,
                       NumberBound& bound) {
    const Value *inclusive = member(part, closed), *exclusive = member(part, open);
    if (inclusive != nullptr) {  // Draft 4 makes this bound exclusive with a flag.
      bound.raise(
          {sign * inclusive->get<long double>(), exclusive != nullptr && *exclusive == true});
    }
    if (exclusive != nullptr && exclusive->is_number()) {
      bound.raise({sign * exclusive->get<long double>(), true});
    }
  };
  for (const Value* part : shape.parts) {
    if (!budget_.spend(4 * part->size())) break;
    read(*part, "minimum", "exclusiveMinimum", 1, merged.of_number);
    read(*part, "maximum", "exclusiveMaximum", -1, merged.of_negation);
  }
  for (const Value* step : all(shape, "multipleOf")) merged.steps.push_back(step->get<double>());
  return merged;
}

std::vector<std::string> ShapeReader::names(const Shape& shape) {
  std::vector<std::string> ordered;
  std::set<std::string_view> known;
  for (const Value* properties : all(shape, "properties")) {
    for (const auto& [name, unused] : properties->get_ref<const Value::object_t&>()) {
      if (!budget_.spend(visit_work + name.size())) return ordered;
      if (known.insert(name).second) ordered.push_back(name);
    }
  }
  return ordered;
}

std::set<std::string> ShapeReader::required(const Shape& shape) {
  std::set<std::string> found;
  for (const Value* list : all(shape, "required")) {
    for (const Value& entry : *list) {
      const auto& name = entry.get_ref<const std::string&>();
      if (!budget_.spend(visit_work + name.size())) return found;
      found.insert(name);
    }
  }
  return found;
}

Schemas ShapeReader::property(const Shape& shape, const std::string& name) {
  Schemas found;
  for (const Value* part : shape.parts) {
    const Value* properties = member(*part, "properties");
    if (!budget_.spend(1 + part->size() + (properties != nullptr ? properties->size() : 0))) break;
    const Value* schema = properties != nullptr ? member(*properties, name) : nullptr;
    if (schema == nullptr) schema = member(*part, "additionalProperties");
    if (schema != nullptr) found.push_back(schema);
  }
  return found;
}

std::size_t ShapeReader::prefix_size(const Shape& shape) {
  std::size_t size = 0;
  for (const Value* part : shape.parts) {
    if (!budget_.spend(1 + part->size())) break;
    if (const Value* prefix = prefix_of(*part)) size = std::max(size, prefix->size());
  }
  return size;
}

Schemas ShapeReader::item(const Shape& shape, std::size_t index) {
  Schemas found;
  for (const Value* part : shape.parts) {
    if (!budget_.spend(1 + part->size())) break;
    const Value *prefix = prefix_of(*part), *rest = member(*part, "items");
    if (prefix != nullptr && prefix == rest) rest = member(*part, "additionalItems");
    const Value* schema = prefix != nullptr && index < prefix->size() ? &(*prefix)[index] : rest;
    if (schema != nullptr) found.push_back(schema);
  }
  return found;
}

bool ShapeReader::has_unique_items(const Shape& shape) {
  return std::ranges::any_of(all(shape, "uniqueItems"),
                             [](const Value* flag) { return flag->get<bool>(); });
}

}  // namespace hippocrypt::model::schemas
