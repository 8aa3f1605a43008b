#pragma once
// What all rows of an account together guarantee, and what qualifies that figure.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "privacy/accounting/collusion.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

/// Counts the DP-SGD steps of an account by what a reader of its epsilon must know about them.
struct StepCounts {
  std::uint64_t all = 0;
  std::uint64_t seeded = 0;       ///< whose batch or noise was not drawn by the operating system
  std::uint64_t replace_one = 0;  ///< taken while privacy.patients left patients out
  std::uint64_t without_noise = 0;

  /// Returns replace_one if any step was charged so, and add_remove otherwise.
  NeighbouringRelation relation() const;
};

StepCounts count_steps(std::span<const LedgerRow> rows);

/// Returns a sentence without a full stop for each count that qualifies the epsilon.
std::vector<std::string> caveats(const StepCounts& steps);

struct Guarantee {
  double epsilon = 0;  ///< of the costliest cohort; infinite after a step without noise
  double delta = 0;
  double delta_total = 0;  ///< with what batches that overflow add
  PrivacyUnit unit = PrivacyUnit::patient;
  StepCounts steps = {};
  std::optional<Collusion> collusion = {};
  std::string cohort = {};  ///< that `epsilon` is of
};

/// Returns the guarantee of a ledger's rows. Needs delta in (0, 1).
Guarantee guarantee_of(std::span<const LedgerRow> rows, double delta);

/// Returns the epsilon of a patient who was, under several IDs, in all rows of all cohorts.
double epsilon_of_all_cohorts(std::span<const LedgerRow> rows, double delta);

}  // namespace hippocrypt::privacy
