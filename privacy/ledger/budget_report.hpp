#pragma once
// What a ledger says: epsilon after every round, for the `budget` command and the privacy
// statement.

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/ledger_entry.hpp"
#include "privacy/ledger/withdrawal_rows.hpp"

namespace hippocrypt::privacy {

/// One round of a run: its lots' rows, as far as they follow each other and have the same
/// constants, and what had been spent on the account after them.
struct BudgetReportRow {
  std::uint64_t id;  ///< of the last of its rows
  std::string run;
  std::string hospital;
  std::uint64_t round;
  double sampling_rate;
  double noise_multiplier;
  std::uint64_t steps;
  std::int64_t unix_time_s;  ///< of the last of its rows
  /// Of this row and all before it, at the report's delta: the smaller of the two below.
  double epsilon = 0;
  double rdp = 0;
  std::optional<double> pld;  ///< nothing where it was not computed
  bool replaces = false;
  NoiseSharing sharing = {};
  Hash256 roster{};
  double collusion_epsilon = 0;      ///< It equals `epsilon` until the first row with shared noise.
  std::optional<double> limit = {};  ///< of that time; nothing in rows of earlier releases
  double limit_delta = 0;            ///< at which that limit held
  Mechanism mechanism = Mechanism::poisson_sampled_gaussian;

  /// Returns what the steps released: "token counts", "second moments" or "gradients".
  const char* phase() const;
  SampledGaussian event() const { return {sampling_rate, noise_multiplier, steps, replaces}; }
  SampledGaussian collusion_event() const {
    return {sampling_rate, sharing.share_multiplier(noise_multiplier), steps, replaces};
  }
  /// A round is several rows where sigma follows a schedule.
  bool is_of_the_round_of(const BudgetReportRow& other) const {
    return run == other.run && hospital == other.hospital && round == other.round;
  }
};

/// The ways in which an account's steps were taken, each named once.
struct StepVariants {
  std::set<std::string> samplers, noise_sources, clippings, noises;
};

/// What private evaluations have spent. BudgetReport::spent includes it.
struct EvaluationSpending {
  std::vector<BudgetReportRow> rows;  ///< without epsilons
  double epsilon = 0;                 ///< of these rows alone
  bool is_parallel = false;           ///< their patients were never trained on
  double sequential_epsilon = 0;      ///< of the account, for a patient who was on both sides
  std::optional<double> sequential_collusion_epsilon = {};
};

struct BudgetReport {
  std::string cohort = first_cohort;  ///< that the rows and figures are of
  std::vector<BudgetReportRow> rows;  ///< of training
  EvaluationSpending evaluation;
  PrivacyUnit unit = PrivacyUnit::patient;
  SpentEpsilon spent;
  double delta = 0;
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
  /// Holds the delta of `budget` if it is not `delta`.
  std::optional<double> limit_delta = {};
  WithdrawalHistory withdrawals = {};  ///< of all cohorts; the reader of an account fills it in
  /// Holds epsilon_of_all_cohorts, which the reader of an account with doubtful IDs fills in.
  std::optional<double> epsilon_if_ids_changed = {};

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
  /// The tight figure is computed for at most this many rows, evenly spread and with the last.
  std::size_t most_pld_rows = 256;
  /// Shared by reports on accounts that are alike.
  std::shared_ptr<PldWorkspace> workspace = std::make_shared<PldWorkspace>();
  double collusion_budget = std::numeric_limits<double>::infinity();
  std::vector<std::string> cohorts = {};  ///< to choose from; empty: all of the ledger
  bool takes_recorded_limit = false;      ///< A cohort's own limit then replaces the given budget.
};

/// Errors: out_of_range (delta not in (0, 1), budget not above 0).
Status check_report_terms(double delta, double budget);

/// The account of `unit` from the ledger's rows, whatever data set they are of. Of several
/// cohorts, it is that of the one which has spent the most, with the largest second epsilon and
/// total delta and the fewest rounds left of all. Errors: out_of_range (delta, budget).
Result<BudgetReport> budget_report(std::span<const LedgerRow> rows, PrivacyUnit unit, double delta,
                                   double budget, const BudgetReportOptions& options = {});

/// delta, and what dropping units from lots that overflow adds to it, by each row's probability
/// (overflow.hpp); at most 1.
double delta_with_overflow(std::span<const LedgerRow> rows, double delta);

}  // namespace hippocrypt::privacy
