#pragma once
// A cohort is a named group of an account's patients with a budget of its own
// (docs/explanation/cohorts.md). Every row of a ledger names its cohorts with their limits.

#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::privacy {

/// A run or a row that names no cohort belongs to this one.
inline constexpr const char* first_cohort = "first";
/// No run names more cohorts, or one with a longer name.
inline constexpr std::size_t most_cohorts_of_run = 64, most_cohort_name_bytes = 40;

struct CohortLimit {
  std::string cohort;
  double limit = 0;  ///< the largest epsilon; may be infinite
  /// The same for the epsilon that holds if all other hospitals collude.
  double collusion_limit = std::numeric_limits<double>::infinity();

  bool operator==(const CohortLimit&) const = default;
};

/// Returns whether a text can name a cohort. Names become file names, so they have no capitals.
bool is_cohort_name(std::string_view name);

/// Returns `named`, or the first cohort if that is empty.
std::vector<std::string> cohorts_or_first(std::vector<std::string> named);

/// Returns the form in which a ledger stores and hashes them, such as "first=8,2025=inf". A finite
/// collusion_limit follows a slash: "first=8/20".
std::string cohort_limits_text(std::span<const CohortLimit> limits);
/// Returns nothing for a text that cohort_limits_text cannot have written.
std::optional<std::vector<CohortLimit>> parse_cohort_limits(std::string_view text);

}  // namespace hippocrypt::privacy
