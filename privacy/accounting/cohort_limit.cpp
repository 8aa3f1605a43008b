#include "privacy/accounting/cohort_limit.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "base/plain_name.hpp"
#include "base/text.hpp"

namespace hippocrypt::privacy {

bool is_cohort_name(std::string_view name) {
  return is_plain_name(name) && name.size() <= most_cohort_name_bytes && lower(name) == name;
}

std::vector<std::string> cohorts_or_first(std::vector<std::string> named) {
  if (named.empty()) named.emplace_back(first_cohort);
  return named;
}

std::string cohort_limits_text(std::span<const CohortLimit> limits) {
  std::string text;
  for (const CohortLimit& one : limits) {
    text += fmt::format("{}{}={}", text.empty() ? "" : ",", one.cohort, one.limit);
    if (std::isfinite(one.collusion_limit)) text += fmt::format("/{}", one.collusion_limit);
  }
  return text;
}

std::optional<std::vector<CohortLimit>> parse_cohort_limits(std::string_view text) {
  std::vector<CohortLimit> limits;
  for (std::string_view rest = text; !rest.empty();) {
    std::string_view part = cut_at(rest, ',');
    CohortLimit& one = limits.emplace_back(CohortLimit{std::string{cut_at(part, '=')}});
    for (double* limit : {&one.limit, &one.collusion_limit}) {
      const std::string_view number = cut_at(part, '/');
      std::from_chars(number.data(), number.data() + number.size(), *limit);
    }
  }
  if (cohort_limits_text(limits) != text) return std::nullopt;
  return limits;
}

}  // namespace hippocrypt::privacy
