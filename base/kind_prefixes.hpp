#pragma once
// The assertions that a fact carries as the prefixes of its kind, as "absent_past_diagnosis" does.
// The readers of annotations write them, and the tasks of parties without notes read them.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace hippocrypt {

/// Holds the prefixes in their fixed order.
inline constexpr std::array<std::string_view, 7> assertion_names{
    "absent", "possible", "conditional", "hypothetical", "family", "nonpatient", "past"};

/// Has bit i set for entry i of assertion_names.
using AssertionSet = std::uint32_t;

/// Removes the prefixes from `kind`, and returns them.
constexpr AssertionSet take_prefixes(std::string_view& kind) {
  AssertionSet taken = 0;
  for (std::size_t i = 0; i < assertion_names.size(); ++i) {
    const std::string_view name = assertion_names[i];
    if (kind.size() > name.size() + 1 && kind.starts_with(name) && kind[name.size()] == '_') {
      kind.remove_prefix(name.size() + 1);
      taken |= 1U << i;
    }
  }
  return taken;
}

/// Returns the prefixes as a kind has them, such as "absent_past_".
inline std::string print_prefixes(AssertionSet assertions) {
  std::string text;
  for (std::size_t i = 0; i < assertion_names.size(); ++i) {
    if ((assertions >> i & 1U) != 0) text.append(assertion_names[i]).push_back('_');
  }
  return text;
}

}  // namespace hippocrypt
