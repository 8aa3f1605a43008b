#pragma once
// What a ledger's rows have spent on DP-SGD, whether more fits, and the row that pays for a lot. An
// engine and its rounds share one.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "privacy/dp_sgd/dp_sgd_params.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/ledger/ledger_accountant.hpp"

namespace hippocrypt::privacy {

/// Who runs; stamped into every row.
struct RunIdentity {
  std::string run;
  std::string hospital;
  std::string software_version;
};

/// Seconds since 1970, for the ledger's rows.
using UnixClock = std::function<std::int64_t()>;

/// What is left. Private: shown in the hospital, reported only if the hospital chooses to.
struct BudgetStatus {
  SpentEpsilon spent;  ///< in all runs on the ledger
  double delta = 0;
  double delta_total = 0;  ///< delta_with_overflow() of the ledger
  double budget = 0;
  double remaining = 0;
  std::uint64_t steps = 0;
  std::uint64_t rounds_that_fit = 0;  ///< into both budgets
  std::optional<Collusion> collusion = {};
};

/// A round that fits if nobody else charges the ledger meanwhile.
struct RoundPermit {
  std::uint64_t round = 0;
  std::uint64_t rows_counted = 0;  ///< when it was given, and its own since
  std::uint64_t next_step = 0;     ///< of the whole training, of the next lot: for schedules
};

/// What one cohort has spent, and may spend.
struct CohortAccount {
  std::string cohort;
  double limit = 0;
  LedgerAccountant accountant;
};

/// Charges all cohorts of the parameters alike, and keeps each within its limit. Figures are those
/// of the cohort that has spent the most. `ledger` must outlive it. Not thread-safe.
class DpAccount {
 public:
  DpAccount(const DpSgdParams& params, Ledger& ledger, const DatasetId& dataset,
            LedgerEntry entry_template, UnixClock clock);

  const DpSgdParams& params() const { return params_; }
  std::span<const CohortAccount> cohorts() const { return cohorts_; }
  /// Returns the limits that the next charge raises.
  std::vector<LimitRaise> raises() const { return recorded_.raised_by(limits(), params_.delta); }
  std::size_t units() const { return dataset_.units; }

  /// Counts the rows that the ledger has read. Errors: mismatch (a row of another unit).
  Status absorb() { return absorb(ledger_->rows()); }
  /// The row of the `steps` steps from `first_step` of the training on, at clip norm `clip`; of
  /// several the smallest multiplier counts.
  LedgerEntry entry(std::uint64_t round, std::uint64_t first_step, std::uint64_t steps,
                    double clip) const;

  /// Reads the ledger and looks whether `steps` more steps fit; charges nothing. Errors:
  /// budget_exhausted (what is spent, what it would be, the budget), out_of_range (steps),
  /// limit_exceeded (the ledger cannot hold that many rows more), mismatch, those of
  /// Ledger::refresh.
  Result<RoundPermit> permit(std::uint64_t round, std::uint64_t first_step, std::uint64_t steps,
                             double clip);

  /// Charges one lot of a permitted round; durable when it returns its row's id. Looks at the
  /// budget again if others have charged the ledger since. A raised limit gets a row of its own
  /// before that. Errors: budget_exhausted (only
  /// then; nothing is charged), mismatch, those of Ledger::charge.
  Result<std::uint64_t> charge_lot(RoundPermit& permit, double clip);

  /// As of the ledger's last charge or refresh.
  SpentEpsilon spent();
  std::optional<Collusion> collusion();
  /// Returns the limit that belongs beside spent().
  double budget();
  /// Returns the lowest of the cohorts' limits on the second epsilon.
  double collusion_budget() const;
  /// BudgetStatus::steps and delta_total, without counting the rounds that fit, which takes long.
  std::uint64_t steps() const { return cohorts_.front().accountant.training_steps(); }
  double delta_total() const { return std::min(delta_total_, 1.0); }
  BudgetStatus status(std::uint64_t steps_per_round);

 private:
  Status absorb(std::span<const LedgerRow> rows);
  /// Errors: budget_exhausted.
  Status check_fits(const LedgerEntry& planned, const std::string& what);
  Status check_collusion_fits(LedgerAccountant& accountant, const LedgerEntry& planned,
                              const std::string& what) const;
  std::vector<CohortLimit> limits() const;
  CohortAccount& costliest();
  Status record_raise(std::uint64_t round);

  DpSgdParams params_;
  Ledger* ledger_;
  DatasetId dataset_;
  LedgerEntry template_;
  UnixClock clock_;
  std::vector<CohortAccount> cohorts_;
  RecordedLimits recorded_;
  double delta_total_;
  std::size_t rows_absorbed_ = 0;   // looked at
  std::uint64_t rows_counted_ = 0;  // of them, those that spend the budget of these cohorts
};

}  // namespace hippocrypt::privacy
