#include "model/inference/schema/value_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <utility>

#include "model/inference/schema/text_pattern.hpp"

namespace hippocrypt::model::schemas {
namespace {

/// Exclusions and properties are followed this deep. Beyond it the cautious answer holds.
constexpr int max_check_depth = 128;
constexpr int max_overlap_depth = 8;

/// Validators differ on formats, patterns and multiples, so a check has two strengths.
enum class Fit { sure, possible };

class ValueChecker {
 public:
  ValueChecker(ShapeReader& reader, Fit fit) : reader_{reader}, fit_{fit} {}

  bool fits(const Value& value, const Schemas& schemas, int depth = 0) {
    if (depth > max_check_depth) return fit_ == Fit::possible;
    return std::ranges::any_of(reader_.shapes(schemas),
                               [&](const Shape& shape) { return fits(value, shape, depth); });
  }

  bool fits(const Value& value, const Shape& shape, int depth = 0) {
    if ((shape.types & type_of(value)) == 0 || !is_listed(value, shape)) return false;
    if (value.is_number() && !number_fits(value.get<long double>(), shape)) return false;
    if (value.is_string() && !string_fits(value.get_ref<const std::string&>(), shape)) return false;
    if (value.is_array() && !array_fits(value, shape, depth)) return false;
    if (value.is_object() && !object_fits(value, shape, depth)) return false;
    if (fit_ == Fit::possible) return true;
    for (const Shape::Exclusion& exclusion : shape.exclusions) {
      for (const Value* other : reader_.excluded(exclusion)) {
        if (ValueChecker{reader_, Fit::possible}.fits(value, Schemas{other}, depth)) return false;
      }
    }
    return true;
  }

 private:
  bool is_listed(const Value& value, const Shape& shape) {
    Budget& budget = reader_.budget();
    const auto equals = [&](const Value& other) {
      if (value.is_string() && other.is_string()) {
        const auto& text = value.get_ref<const std::string&>();
        return budget.spend(1 + text.size() / 64) && value == other;
      }
      return equality_key(value, budget) == equality_key(other, budget);
    };
    for (const Value* only : reader_.all(shape, "const")) {
      if (!equals(*only)) return false;
    }
    for (const Value* list : reader_.all(shape, "enum")) {
      const bool is_entry =
          std::less_equal{}(&list->front(), &value) && std::less_equal{}(&value, &list->back());
      if (!is_entry && std::none_of(list->begin(), list->end(), equals)) return false;
    }
    return true;
  }

  bool number_fits(long double number, const Shape& shape) {
    const NumberRange range = reader_.range(shape);
    const auto divides = [number](double step) {
      const double quotient = static_cast<double>(number) / step;
      if (step == std::floor(step)) return std::fmod(number, static_cast<long double>(step)) == 0;
      return quotient == std::floor(quotient);
    };
    return range.admits(number) &&
           (fit_ == Fit::possible || std::ranges::all_of(range.steps, divides));
  }

  bool string_fits(const std::string& text, const Shape& shape) {
    if (!reader_.budget().spend(text.size()) ||
        !reader_.count(shape, "minLength", "maxLength").has(code_points(text).size())) {
      return false;
    }
    if (fit_ == Fit::possible) return true;
    if (reader_.all(shape, "pattern").empty() && reader_.all(shape, "format").empty()) return true;
    return has_text(texts_of(reader_, shape), text, reader_.budget());
  }

  bool array_fits(const Value& array, const Shape& shape, int depth) {
    if (!reader_.count(shape, "minItems", "maxItems").has(array.size())) return false;
    const bool are_unique = reader_.has_unique_items(shape);
    std::set<std::string> seen;
    for (std::size_t i = 0; i < array.size(); ++i) {
      if (!fits(array[i], reader_.item(shape, i), depth + 1)) return false;
      if (are_unique && !seen.insert(equality_key(array[i], reader_.budget())).second) return false;
    }
    return true;
  }

  bool object_fits(const Value& object, const Shape& shape, int depth) {
    for (const std::string& name : reader_.required(shape)) {
      if (!reader_.budget().spend(object.size()) || !object.contains(name)) return false;
    }
    const Schemas of_names = reader_.all(shape, "propertyNames");
    for (const auto& [name, value] : object.items()) {
      if (!reader_.budget().spend(name.size()) || !fits(Value(name), of_names, depth + 1) ||
          !fits(value, reader_.property(shape, name), depth + 1)) {
        return false;
      }
    }
    return true;
  }

  ShapeReader& reader_;
  Fit fit_;
};

/// Proves that nothing written for one shape validates against another. `false` means that no
/// proof was found.
class OverlapChecker {
 public:
  explicit OverlapChecker(ShapeReader& reader) : reader_{reader} {}

  bool are_apart(const Shape& written, const Shape& other, int depth) {
    ValueChecker checker{reader_, Fit::possible};
    for (const auto& [listing, opposite] : {std::pair{&written, &other}, {&other, &written}}) {
      const std::optional<Schemas> values = reader_.listed_values(*listing);
      if (!values) continue;
      const Shape& shape = *opposite;
      return std::ranges::none_of(*values, [&](const Value* v) { return checker.fits(*v, shape); });
    }
    const Types common = reader_.written_types(written) & other.types;
    return (common & (types::null | types::boolean)) == 0 &&
           ((common & types::number) == 0 || are_numbers_apart(written, other)) &&
           ((common & types::string) == 0 ||
            are_counts_apart(written, other, "minLength", "maxLength")) &&
           ((common & types::array) == 0 || are_arrays_apart(written, other, depth)) &&
           ((common & types::object) == 0 || are_objects_apart(written, other, depth));
  }

  /// Restricts the optional properties of `written` until it is apart from `other`, if that helps.
  bool move_apart(Shape& written, const Shape& other) {
    const std::set<std::string> required = reader_.required(written);
    const std::vector<std::string> names = reader_.names(written);
    for (const std::string& name : names) {
      if (written.never.contains(name) || !is_tag(reader_.property(written, name))) continue;
      if (!are_properties_apart(written, other, name, 0)) continue;
      written.always.insert(name);
      return are_apart(written, other, 0);
    }
    for (const std::string& name : reader_.required(other)) {
      if (required.contains(name) || written.always.contains(name)) continue;
      written.never.insert(name);
      return are_apart(written, other, 0);
    }
    return false;
  }

 private:
  bool are_apart(const Schemas& written, const Schemas& other, int depth) {
    if (depth > max_overlap_depth) return false;
    const std::vector<Shape> others = reader_.shapes(other);
    for (const Shape& a : reader_.shapes(written)) {
      for (const Shape& b : others) {
        if (!reader_.budget().spend(1) || !are_apart(a, b, depth)) return false;
      }
    }
    return true;
  }

  bool is_tag(const Schemas& schemas) {
    const std::vector<Shape> shapes = reader_.shapes(schemas);
    return shapes.size() == 1 && reader_.listed_values(shapes[0]).value_or(Schemas{}).size() == 1;
  }

  bool are_numbers_apart(const Shape& written, const Shape& other) {
    const NumberRange a = reader_.range(written), b = reader_.range(other);
    return a.is_below(b) || b.is_below(a);
  }

  bool are_counts_apart(const Shape& written, const Shape& other, const char* least,
                        const char* most) {
    const Count a = reader_.count(written, least, most), b = reader_.count(other, least, most);
    return a.is_below(b) || b.is_below(a);
  }

  bool are_arrays_apart(const Shape& written, const Shape& other, int depth) {
    if (are_counts_apart(written, other, "minItems", "maxItems")) return true;
    const std::size_t least = std::max(reader_.count(written, "minItems", "maxItems").least,
                                       reader_.count(other, "minItems", "maxItems").least);
    const std::size_t prefix = std::max(reader_.prefix_size(written), reader_.prefix_size(other));
    for (std::size_t i = 0; i < least && i <= prefix && reader_.budget().spend(1); ++i) {
      if (are_apart(reader_.item(written, i), reader_.item(other, i), depth + 1)) return true;
    }
    return false;
  }

  bool are_properties_apart(const Shape& written, const Shape& other, const std::string& name,
                            int depth) {
    return are_apart(reader_.property(written, name), reader_.property(other, name), depth + 1);
  }

  /// An object with declared properties is written with no others.
  bool are_objects_apart(const Shape& written, const Shape& other, int depth) {
    const std::vector<std::string> names = reader_.names(written);
    if (names.empty()) return false;
    const std::set<std::string> declared{names.begin(), names.end()};
    std::set<std::string> present = reader_.required(other);
    for (const std::string& name : present) {
      if (!declared.contains(name) || written.never.contains(name)) return true;
    }
    present.merge(reader_.required(written));
    return std::ranges::any_of(names, [&](const std::string& name) {
      return (present.contains(name) || written.always.contains(name)) &&
             are_properties_apart(written, other, name, depth);
    });
  }

  ShapeReader& reader_;
};

}  // namespace

TextLanguage texts_of(ShapeReader& reader, const Shape& shape) {
  Budget& budget = reader.budget();
  TextLanguage texts = texts_of_length(reader.count(shape, "minLength", "maxLength"), budget);
  for (const Value* format : reader.all(shape, "format")) {
    const auto of_format = texts_of_format(format->get<std::string>(), budget);
    if (of_format) texts = common_texts(texts, *of_format, budget);
  }
  for (const Value* pattern : reader.all(shape, "pattern")) {
    texts = common_texts(texts, texts_of_pattern(pattern->get<std::string>(), budget), budget);
  }
  return texts;
}

bool surely_fits(ShapeReader& reader, const Value& value, const Schemas& schemas) {
  return ValueChecker{reader, Fit::sure}.fits(value, schemas);
}

std::optional<Schemas> fitting_values(ShapeReader& reader, const Shape& shape) {
  std::optional<Schemas> values = reader.listed_values(shape);
  if (!values) return values;
  std::erase_if(*values, [&](const Value* value) {
    return !reader.budget().spend(1) || !ValueChecker{reader, Fit::sure}.fits(*value, shape);
  });
  return values;
}

/// The parser's limit on nesting bounds the recursion.
std::string equality_key(const Value& value, Budget& budget) {
  if (!budget.spend(16)) return {};
  if (value.is_number()) return fmt::format("{:a}", value.get<long double>() + 0.0L);  // -0 is 0.
  std::string key = value.is_array() ? "[" : value.is_object() ? "{" : value.dump();
  if (value.is_structured()) {
    std::map<std::string, std::string> members;
    for (const auto& [name, inner] : value.items()) members[name] = equality_key(inner, budget);
    for (const auto& [name, inner] : members) key += Value(name).dump() + inner + ",";
    key += "}";
  }
  budget.spend(key.size());
  return key;
}

void keep_apart(ShapeReader& reader, Shape& shape) {
  OverlapChecker checker{reader};
  for (const Shape::Exclusion& exclusion : shape.exclusions) {
    for (const Value* schema : reader.excluded(exclusion)) {
      for (const Shape& other : reader.shapes({schema})) {
        if (checker.are_apart(shape, other, 0) || checker.move_apart(shape, other)) continue;
        if (exclusion.own_branch == nullptr) return reader.budget().refuse("not", "; remove it");
        return reader.budget().refuse(
            "oneOf",
            ", because a value may fit two of its branches; use anyOf, or give each branch a "
            "property with a const of its own");
      }
    }
  }
}

}  // namespace hippocrypt::model::schemas
