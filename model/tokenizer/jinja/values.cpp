#include "model/tokenizer/jinja/values.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "model/tokenizer/jinja/lexer.hpp"

namespace hippocrypt::model::jinja {
namespace {

using Operands = const Json&;

const std::string& string_at(Operands all, std::size_t i) {
  return all.at(i).get_ref<const std::string&>();
}

/// Numbers are kept so small that no operation on two of them overflows.
std::int64_t number_at(Operands all, std::size_t i) {
  const auto number = all.at(i).get<std::int64_t>();
  if (number < INT32_MIN || number > INT32_MAX) throw Failure{"a number is too large"};
  return number;
}

Json optional_at(Operands all, std::size_t i, const Json& otherwise) {
  return i < all.size() ? all[i] : otherwise;
}

Json member(const Json& owner, const Json& key) {
  if (owner.is_discarded()) throw Failure{"it reads from an undefined value"};
  if (owner.is_object() && key.is_string()) {
    const auto found = owner.find(key.get<std::string>());
    return found == owner.end() ? undefined() : *found;
  }
  if (!key.is_number() || !(owner.is_array() || owner.is_string())) return undefined();
  const Json list = elements(owner);
  const auto size = static_cast<std::int64_t>(list.size()), index = key.get<std::int64_t>();
  if (index < -size || index >= size) return undefined();
  return list[static_cast<std::size_t>(index < 0 ? index + size : index)];
}

Json joined(const Json& list, const std::string& separator) {
  if (list.size() * separator.size() > max_value_bytes) throw Failure{"a value is too large"};
  std::string text;
  for (std::size_t i = 0; i < list.size(); ++i)
    text.append(i == 0 ? "" : separator).append(printed(list[i]));
  return text;
}

Json counted(std::int64_t begin, std::int64_t end, std::int64_t step) {
  if (step == 0) throw Failure{"a step is 0"};
  Json list = Json::array();
  for (std::int64_t i = begin; step > 0 ? i < end : i > end; i += step) {
    if (list.size() > max_value_bytes) throw Failure{"a value is too large"};
    list.push_back(i);
  }
  return list;
}

Json range_of(Operands all) {
  if (all.size() == 1) return counted(0, number_at(all, 0), 1);
  return counted(number_at(all, 0), number_at(all, 1), all.size() > 2 ? number_at(all, 2) : 1);
}

Json slice_of(Operands all) {
  const Json list = elements(all[0]);
  const auto size = static_cast<std::int64_t>(list.size());
  const std::int64_t step = optional_at(all, 3, nullptr).is_null() ? 1 : number_at(all, 3);
  const std::int64_t low = step < 0 ? -1 : 0, high = low + size;
  const auto bound = [&](std::size_t i, bool is_low) {
    if (all.at(i).is_null()) return is_low ? low : high;
    const std::int64_t index = number_at(all, i);
    return std::clamp(index < 0 ? index + size : index, low, high);
  };
  Json part = counted(bound(1, step > 0), bound(2, step < 0), step);
  for (Json& item : part) item = list.at(item.get<std::size_t>());
  return all[0].is_string() ? joined(part, "") : part;
}

Json sum_of(Operands all) {
  if (all[0].is_string()) return string_at(all, 0) + string_at(all, 1);
  if (!all[0].is_array()) return number_at(all, 0) + number_at(all, 1);
  Json list = all[0];
  for (const Json& item : elements(all.at(1))) list.push_back(item);
  return list;
}

std::int64_t remainder_of(Operands all) {
  const std::int64_t divisor = number_at(all, 1);
  if (divisor == 0) throw Failure{"it divides by 0"};
  return (number_at(all, 0) % divisor + divisor) % divisor;
}

Json quotient_of(Operands all) {
  const std::int64_t multiple = number_at(all, 0) - remainder_of(all);
  return multiple / number_at(all, 1);
}

bool is_inside(Operands all) {
  if (all.at(1).is_string()) return string_at(all, 1).find(string_at(all, 0)) != std::string::npos;
  const Json list = elements(all[1]);
  return std::find(list.begin(), list.end(), all[0]) != list.end();
}

template <bool left, bool right>
Json stripped(Operands all) {
  std::string text = printed(all[0]);
  const std::string letters = printed(optional_at(all, 1, " \t\n\v\f\r"));
  if (right) text.erase(text.find_last_not_of(letters) + 1);
  if (left) text.erase(0, text.find_first_not_of(letters));
  return text;
}

template <bool every_word>
Json capitalized(Operands all) {
  std::string text = lower(printed(all[0]));
  const std::string capitals = upper(text);
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (i == 0 || (every_word && is_space(text[i - 1]))) text[i] = capitals.at(i);
  }
  return text;
}

/// Splits the first operand at the second, at most as often as the operand `limit` says.
Json split_of(Operands all, std::size_t limit) {
  std::string_view rest = string_at(all, 0);
  const std::string& separator = string_at(all, 1);
  if (separator.empty()) throw Failure{"a separator is empty"};
  Json parts = Json::array();
  for (std::int64_t left = limit < all.size() ? number_at(all, limit) : -1; left != 0; --left) {
    const std::size_t at = rest.find(separator);
    if (at == rest.npos) break;
    parts.push_back(rest.substr(0, at));
    rest.remove_prefix(at + separator.size());
  }
  parts.push_back(rest);
  return parts;
}

template <bool wanted>
Json by_attribute(Operands all) {
  Json kept = Json::array();
  for (const Json& item : elements(all[0])) {
    Json value = member(item, all.at(1));
    if (all.size() > 2) {
      value =
          operate("is " + string_at(all, 2), Json::array({value, optional_at(all, 3, nullptr)}));
    }
    if (is_true(value) == wanted) kept.push_back(item);
  }
  return kept;
}

Json pairs_of(Operands all) {
  Json pairs = elements(all[0]);
  for (Json& key : pairs) key = Json::array({key, all[0].at(key.get<std::string>())});
  return pairs;
}

Json or_default(Operands all) {
  const bool takes_false = is_true(optional_at(all, 2, false));
  return (takes_false ? !is_true(all[0]) : all[0].is_discarded()) ? optional_at(all, 1, "")
                                                                  : all[0];
}

Json member_or_default(Operands all) {
  const Json value = member(all[0], all.at(1));
  return value.is_discarded() ? optional_at(all, 2, nullptr) : value;
}

bool are_equal(Operands all) { return all[0] == all.at(1); }

Json is_iterable(Operands all) {
  return all[0].is_structured() || all[0].is_string() || all[0].is_discarded();
}

struct Operation {
  std::string_view name;
  Json (*apply)(Operands);
};

constexpr Operation operations[] = {
    {"+", sum_of},
    {"-", [](Operands a) -> Json { return number_at(a, 0) - number_at(a, 1); }},
    {"*", [](Operands a) -> Json { return number_at(a, 0) * number_at(a, 1); }},
    {"//", quotient_of},
    {"%", [](Operands a) -> Json { return remainder_of(a); }},
    {"~", [](Operands a) { return joined(a, ""); }},
    {"==", [](Operands a) -> Json { return are_equal(a); }},
    {"!=", [](Operands a) -> Json { return !are_equal(a); }},
    {"<", [](Operands a) -> Json { return number_at(a, 0) < number_at(a, 1); }},
    {"<=", [](Operands a) -> Json { return number_at(a, 0) <= number_at(a, 1); }},
    {">", [](Operands a) -> Json { return number_at(a, 0) > number_at(a, 1); }},
    {">=", [](Operands a) -> Json { return number_at(a, 0) >= number_at(a, 1); }},
    {"in", [](Operands a) -> Json { return is_inside(a); }},
    {"not in", [](Operands a) -> Json { return !is_inside(a); }},
    {"not", [](Operands a) -> Json { return !is_true(a[0]); }},
    {"[]", [](Operands a) { return member(a[0], a.at(1)); }},
    {"[:]", slice_of},
    {"capitalize", capitalized<false>},
    {"count", [](Operands a) -> Json { return elements(a[0]).size(); }},
    {"default", or_default},
    {"endswith", [](Operands a) -> Json { return string_at(a, 0).ends_with(string_at(a, 1)); }},
    {"first", [](Operands a) { return member(elements(a[0]), 0); }},
    {"get", member_or_default},
    {"int", [](Operands a) -> Json { return number_at(a, 0); }},
    {"items", pairs_of},
    {"join", [](Operands a) { return joined(elements(a[0]), printed(optional_at(a, 1, ""))); }},
    {"last", [](Operands a) { return member(elements(a[0]), -1); }},
    {"length", [](Operands a) -> Json { return elements(a[0]).size(); }},
    {"list", [](Operands a) { return elements(a[0]); }},
    {"lower", [](Operands a) -> Json { return lower(printed(a[0])); }},
    {"lstrip", stripped<true, false>},
    {"range", range_of},
    {"rejectattr", by_attribute<false>},
    {"replace", [](Operands a) { return joined(split_of(a, 3), string_at(a, 2)); }},
    {"reverse",
     [](Operands a) {
       return slice_of(Json::array({a[0], nullptr, nullptr, -1}));
     }},
    {"rstrip", stripped<false, true>},
    {"safe", [](Operands a) { return a[0]; }},
    {"selectattr", by_attribute<true>},
    {"split", [](Operands a) { return split_of(a, 2); }},
    {"startswith", [](Operands a) -> Json { return string_at(a, 0).starts_with(string_at(a, 1)); }},
    {"string", [](Operands a) -> Json { return printed(a[0]); }},
    {"strip", stripped<true, true>},
    {"title", capitalized<true>},
    {"trim", stripped<true, true>},
    {"upper", [](Operands a) -> Json { return upper(printed(a[0])); }},
    {"is ==", [](Operands a) -> Json { return are_equal(a); }},
    {"is boolean", [](Operands a) -> Json { return a[0].is_boolean(); }},
    {"is defined", [](Operands a) -> Json { return !a[0].is_discarded(); }},
    {"is eq", [](Operands a) -> Json { return are_equal(a); }},
    {"is equalto", [](Operands a) -> Json { return are_equal(a); }},
    {"is false", [](Operands a) -> Json { return a[0].is_boolean() && !is_true(a[0]); }},
    {"is in", [](Operands a) -> Json { return is_inside(a); }},
    {"is iterable", is_iterable},
    {"is mapping", [](Operands a) -> Json { return a[0].is_object(); }},
    {"is ne", [](Operands a) -> Json { return !are_equal(a); }},
    {"is none", [](Operands a) -> Json { return a[0].is_null(); }},
    {"is number", [](Operands a) -> Json { return a[0].is_number() || a[0].is_boolean(); }},
    {"is sequence", is_iterable},
    {"is string", [](Operands a) -> Json { return a[0].is_string(); }},
    {"is true", [](Operands a) -> Json { return a[0].is_boolean() && is_true(a[0]); }},
    {"is undefined", [](Operands a) -> Json { return a[0].is_discarded(); }},
};

}  // namespace

bool is_true(const Json& value) {
  if (value.is_boolean()) return value.get<bool>();
  if (value.is_number()) return value != 0;
  if (value.is_string()) return !value.get_ref<const std::string&>().empty();
  return !value.is_discarded() && !value.empty();
}

std::string printed(const Json& value) {
  if (value.is_discarded()) return {};
  if (value.is_null()) return "None";
  if (value.is_boolean()) return is_true(value) ? "True" : "False";
  return value.is_number() ? std::to_string(value.get<std::int64_t>()) : value.get<std::string>();
}

Json elements(const Json& value) {
  if (value.is_array()) return value;
  Json list = Json::array();
  if (value.is_object()) {
    for (const auto& entry : value.items()) list.push_back(entry.key());
  } else if (!value.is_discarded()) {
    for (const char byte : value.get_ref<const std::string&>()) {
      const bool continues = (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
      if (!continues || list.empty()) list.push_back("");
      list.back().get_ref<std::string&>() += byte;
    }
  }
  return list;
}

Json operate(const std::string& name, const Json& operands) {
  for (const Operation& operation : operations) {
    if (operation.name == name && !operands.empty()) return operation.apply(operands);
  }
  throw Failure{json_text(shortened(name, 40), JsonLayout::compact) + " is not supported"};
}

}  // namespace hippocrypt::model::jinja
