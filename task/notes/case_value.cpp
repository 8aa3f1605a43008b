#include "task/notes/case_value.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

/// Returns what stands before each value. Alone, it says that a named field has none.
std::string field_prefix(std::string_view field) {
  return field.empty() ? "" : std::string{field} + '=';
}

}  // namespace

CaseValue value_of_field(std::span<const std::string> labels, std::string_view field) {
  const std::string prefix = lower(field_prefix(field));
  std::vector<std::string> values;
  for (const std::string& label : labels) {
    if (lower(label.substr(0, prefix.size())) == prefix)
      values.push_back(label.substr(prefix.size()));
  }
  if (values.empty()) return CaseValue::unknown();
  std::erase(values, "");
  return CaseValue{std::move(values)};
}

CaseValue value_of_field(const Note& note, std::string_view field) {
  const bool has_none = field.empty() && note.known().labels.empty() && !note.is_uncoded;
  return has_none ? CaseValue::none() : value_of_field(note.known().labels, field);
}

void CaseLabels::add(std::string_view field, const CaseValue& value) {
  if (!value.is_known()) return;
  is_coded = true;
  if (value.values().empty() && !field.empty()) labels.push_back(field_prefix(field));
  for (const std::string& one : value.values()) labels.push_back(field_prefix(field) + one);
}

void CaseLabels::add(const CaseLabels& other) {
  is_coded |= other.is_coded;
  labels.insert(labels.end(), other.labels.begin(), other.labels.end());
}

void CaseLabels::replace(std::string_view field, const CaseValue& value) {
  std::erase_if(labels, [&](const auto& one) { return one.starts_with(field_prefix(field)); });
  add(field, value);
}

std::size_t CaseLabels::settle(std::string_view field, const CaseValue& blank) {
  const std::string prefix = field_prefix(field);
  const bool has_none = std::erase(labels, prefix) > 0;
  const auto count =
      std::ranges::count_if(labels, [&](const auto& one) { return one.starts_with(prefix); });
  if (count == 0) add(field, has_none ? CaseValue::none() : blank);
  return static_cast<std::size_t>(count);
}

}  // namespace hippocrypt::notes
