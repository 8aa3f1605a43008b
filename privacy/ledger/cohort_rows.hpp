#pragma once
// Which rows of a ledger belong to a cohort, and the limit that holds for it.

#include <cmath>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

/// Returns the cohorts that the entry names, or else the first cohort.
std::vector<std::string> cohorts_of(const LedgerEntry& entry);
bool is_of_cohort(const LedgerEntry& entry, const std::string& cohort);
/// Returns nothing for a row of a release that recorded no limits.
std::optional<double> limit_in(const LedgerEntry& entry, const std::string& cohort);

/// Returns the cohorts of all rows in the order of their first use, or else the first cohort.
std::vector<std::string> cohorts_in(std::span<const LedgerRow> rows);
/// Returns copies, which keep their IDs.
std::vector<LedgerRow> rows_of_cohort(std::span<const LedgerRow> rows, const std::string& cohort);

/// Describes a limit that becomes looser, in its epsilon or in its delta.
struct LimitRaise {
  std::string cohort;
  double from = 0, to = 0;
  double from_delta = 0, to_delta = 0;
  bool is_new_cohort = false;  ///< The earlier limit is then the account's newest.
  bool is_collusion = false;   ///< It is the cohort's collusion_limit.
};

/// Follows the limits that a ledger's rows record. A cohort's limit is that of its last row, and
/// holds at that row's delta.
class RecordedLimits {
 public:
  RecordedLimits() = default;
  explicit RecordedLimits(std::span<const LedgerRow> rows);
  void add(const LedgerEntry& entry);

  std::optional<double> of(const std::string& cohort) const;
  /// Returns the limit on the second epsilon, if the cohort has a finite one.
  std::optional<double> collusion_of(const std::string& cohort) const;
  /// Returns the limits under which a run is charged. A stated budget becomes the limit of all its
  /// cohorts. A default changes no finite limit, and gives a new cohort at most the newest one.
  /// The same holds for `collusion_budget`, which is stated if it is finite.
  std::vector<CohortLimit> for_run(std::span<const std::string> cohorts, double budget,
                                   bool is_default, double collusion_budget = HUGE_VAL) const;
  /// Returns those of `limits` that are, at `delta`, looser than the recorded ones.
  std::vector<LimitRaise> raised_by(std::span<const CohortLimit> limits, double delta) const;

 private:
  struct Limit {
    double epsilon = 0, delta = 0, collusion = 0;
  };

  /// Returns the cohort's limit, or for a new cohort the newest one.
  std::optional<Limit> before(const std::string& cohort) const;

  std::map<std::string, Limit> limits_;
  std::optional<Limit> newest_;  ///< the lowest of the last row that has any
};

}  // namespace hippocrypt::privacy
