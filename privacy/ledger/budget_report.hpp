#pragma once
// What a ledger says: a cohort's history with its totals, for the `budget` command and the privacy
// statement.

#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/ledger/budget_history.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/ledger_entry.hpp"
#include "privacy/ledger/withdrawal_rows.hpp"

namespace hippocrypt::privacy {

/// The ways in which an account's steps were taken, each named once.
struct StepVariants {
  std::set<std::string> samplers, noise_sources, clippings, noises;
};

/// What private evaluations have spent. BudgetReport::spent includes it.
struct EvaluationSpending {
  std::vector<BudgetReportRow> rows;  ///< are those events of the history
  double epsilon = 0;                 ///< of these rows alone
  bool is_parallel = false;           ///< their patients were never trained on
  double sequential_epsilon = 0;      ///< of the account, for a patient who was on both sides
  std::optional<double> sequential_collusion_epsilon = {};
};

struct BudgetReport {
  std::string cohort = first_cohort;  ///< that the rows and figures are of
  std::vector<BudgetReportRow> history;
  std::vector<BudgetReportRow> rows;  ///< are the history's rounds of training
  EvaluationSpending evaluation;
  PrivacyUnit unit = PrivacyUnit::patient;
  SpentEpsilon spent;
  double delta = 0;        ///< of the last event, and of `budget`
  double delta_total = 0;  ///< delta_with_overflow()
  double budget = 0;
  double remaining = 0;               ///< max(0, budget - spent)
  std::uint64_t steps = 0;            ///< in all rows
  std::uint64_t rounds_that_fit = 0;  ///< more rounds like the last one; 0 without rows
  /// On record too, but for the other unit: epsilons of patients and of notes do not add up.
  std::uint64_t steps_of_other_unit = 0;
  StepCounts counts;  ///< of all rows
  StepVariants variants;
  std::optional<Collusion> collusion = {};
  std::vector<std::string> other_cohorts = {};  ///< of the account, which no figure counts
  /// Holds the cohort's latest event if the report ends before it; the reader of a run fills it in.
  std::optional<BudgetReportRow> today = {};
  /// Holds the ID of the last row that the run charged; the reader of a run fills it in.
  std::uint64_t last_row_of_run = UINT64_MAX;
  WithdrawalHistory withdrawals = {};  ///< of all cohorts; the reader of an account fills it in
  /// Holds epsilon_of_all_cohorts, which the reader of an account with doubtful IDs fills in.
  std::optional<double> epsilon_if_ids_changed = {};

  /// Returns the run's last charge, or null if it has charged nothing.
  const BudgetReportRow* after_run(const std::string& run) const;
  /// Returns the rounds for which the run has paid.
  std::set<std::uint64_t> rounds_of_run(const std::string& run) const;
  /// Returns whether any row released something other than gradients.
  bool has_phases() const;
  /// Returns whether the figures must name their cohort, because the account has further ones.
  bool names_cohort() const { return cohort != first_cohort || !other_cohorts.empty(); }

  /// Returns the mechanisms that a training patient may have been in.
  std::vector<SampledGaussian> events(bool if_all_collude = false) const;
  /// Returns the caveats of `counts`, and how evaluations enter epsilon.
  std::vector<std::string> caveats() const;
  /// Returns that last sentence without a full stop; it is empty without evaluations.
  std::string evaluation_remark() const;
};

struct BudgetReportOptions {
  /// Holds for a cohort whose rows record no such limit.
  double collusion_budget = std::numeric_limits<double>::infinity();
  std::vector<std::string> cohorts = {};  ///< to choose from; empty: all of the ledger
  Figures figures = Figures::of_all_events;
};

/// Errors: out_of_range (delta not in (0, 1), budget not above 0).
Status check_report_terms(double delta, double budget);

/// The account of `unit` from the ledger's rows, whatever data set they are of. Of several
/// cohorts, it is that of the one which has spent the most, with the largest second epsilon and
/// total delta and the fewest rounds left of all. `delta` and `budget` hold where the rows record
/// none. Errors: out_of_range (delta, budget).
Result<BudgetReport> budget_report(std::span<const LedgerRow> rows, PrivacyUnit unit, double delta,
                                   double budget, const BudgetReportOptions& options = {});

/// delta, and what dropping units from lots that overflow adds to it, by each row's probability
/// (overflow.hpp); at most 1.
double delta_with_overflow(std::span<const LedgerRow> rows, double delta);

}  // namespace hippocrypt::privacy
