#include "task/answers/answer_items.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "base/ordered_json.hpp"
#include "base/sha256.hpp"
#include "base/trim.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

using AnswerItems = std::vector<std::string>;

/// Turns 2.0 into 2, so that equal values are printed alike.
void unify_json_numbers(nlohmann::json& value) {
  constexpr double largest_exact_integer = 0x1p53;
  if (value.is_structured()) {
    for (nlohmann::json& part : value) unify_json_numbers(part);
  } else if (value.is_number_float()) {
    const auto number = value.get<double>();
    if (number == std::trunc(number) && std::abs(number) <= largest_exact_integer)
      value = static_cast<std::int64_t>(number);
  }
}

/// Returns the value of a JSON object or array, with sorted keys.
std::optional<nlohmann::json> json_document_in(std::string_view text) {
  if (!text.starts_with('{') && !text.starts_with('[')) return std::nullopt;
  const nlohmann::ordered_json parsed = parse_ordered_json(text);
  if (parsed.is_discarded()) return std::nullopt;
  nlohmann::json value = parsed;
  unify_json_numbers(value);
  return value;
}

/// An element of an array stays whole, so that a dose belongs to its drug. `keys` is a hash of
/// the keys that lead to the value, as a copy of them in every item could exhaust the memory.
void add_json_items(const nlohmann::json& value, const std::string& keys, AnswerItems& items) {
  if (!value.is_structured() || value.empty()) {
    items.push_back(keys + value.dump());
  } else if (value.is_object()) {
    for (const auto& [key, member] : value.items())
      add_json_items(member, to_hex(Sha256{}.add_field(keys).add_field(key).finish()), items);
  } else {
    for (const nlohmann::json& element : value) {
      const bool is_bare_text = keys.empty() && element.is_string();
      items.push_back(is_bare_text ? element.get<std::string>() : keys + element.dump());
    }
  }
}

/// Returns the pattern of one item of the text. Commas separate only where no stronger mark does,
/// and never within brackets or a number. Spaces separate only codes, such as "T2 N0", "ER+ PR-" or
/// "401.9 250".
const RE2& item_pattern_for(std::string_view text) {
  static const RE2 strong_mark{R"([\n;；|])"}, between_strong_marks{R"([^\n;；|]+)"};
  static const RE2 only_codes{
      R"(^(?:(?:\pL[\pL\pN.]*(?:\pN[\pL\pN.]*|[+\-−])|\d{3}[\d./]*)(?: +|\.?$))+$)"};
  static const RE2 between_spaces{"[^ ]+"};
  static const RE2 between_commas{R"((?:\d+(?:,\d{1,3})+(?:\b|\pL)|[\w.]+|\([^()]*\)|[^,，、،])+)"};
  if (notes::has_match(text, strong_mark)) return between_strong_marks;
  return notes::has_match(text, only_codes) ? between_spaces : between_commas;
}

AnswerItems listed_items(std::string_view text) {
  // Python prints a list with single quotes, and pandas saves it so.
  if (text.starts_with("['") && text.ends_with("']")) text = text.substr(1, text.size() - 2);
  const bool has_lines = text.contains('\n');
  AnswerItems items;
  for (const notes::TextPlace place : notes::matched_places(text, item_pattern_for(text))) {
    std::string_view item = without_outer_spaces(notes::text_at(text, place));
    const std::string numbering = fmt::format("{}. ", items.size() + 1);
    if (has_lines && item.starts_with(numbering)) item.remove_prefix(numbering.size());
    if (item.ends_with('.')) item.remove_suffix(1);
    if (!item.empty()) items.emplace_back(item);
  }
  return items;
}

}  // namespace

bool is_json_document(std::string_view text) { return json_document_in(text).has_value(); }

bool is_exact_match(std::string_view reference, std::string_view answer) {
  if (reference == answer) return true;
  const auto wanted = json_document_in(reference);
  return wanted && wanted == json_document_in(answer);
}

std::vector<std::string> answer_items(std::string_view text) {
  AnswerItems items;
  if (const auto value = json_document_in(text)) {
    add_json_items(*value, "", items);
  } else {
    items = listed_items(text);
  }
  std::ranges::sort(items);
  return items;
}

}  // namespace hippocrypt::task
