#pragma once
// How far the privacy budget of a hospital reaches: the run's rounds are charged, lot by lot, to a
// ledger in memory, by the account that would charge them in earnest. So the figures are those that
// the run will end with, unless others charge the same account meanwhile.

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "base/sha256.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/spare_steps.hpp"
#include "federation/plan/reservation.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/accounting/collusion.hpp"
#include "privacy/ledger/cohort_rows.hpp"

namespace hippocrypt::federation {

struct BudgetForecast {
  privacy::SpentEpsilon before, after;  ///< `after` assumes no further crash
  double at_most = 0;  ///< the epsilon that no crash or missed round can take the account past
  double delta = 0;
  double delta_total = 0;        ///< with what the truncation of lots adds
  double budget = 0;             ///< epsilon; may be infinite
  std::uint32_t rounds = 0;      ///< of the run that the budget allows
  std::uint32_t last_round = 0;  ///< the last of them; 0 where there is none
  std::uint64_t steps_before = 0;
  std::uint64_t steps = 0;          ///< that the run takes
  std::uint32_t rounds_wanted = 0;  ///< that the run still has to do
  bool is_replace_one = false;      ///< privacy.patients cuts, so the steps cost more
  std::uint32_t evaluations = 0, evaluations_wanted = 0;  ///< as `rounds` and `rounds_wanted`
  /// These accompany `before`, `after` and `at_most`.
  std::optional<privacy::Collusion> collusion_before = {}, collusion_after = {},
                                    collusion_at_most = {};
  /// Holds collusion_budget if that, and not `budget`, stops a round of the run.
  std::optional<double> short_collusion_budget = {};
  std::vector<privacy::LimitRaise> raises = {};  ///< that the run's first charge will record
  /// Names the run's cohorts, unless the first is the only one. The figures are the costliest's.
  std::vector<std::string> cohorts = {};
  std::uint64_t rows_before = 0;                   ///< counts those of the account
  std::vector<privacy::LedgerEntry> planned = {};  ///< holds the charges that follow them

  bool covers_first_round() const { return rounds > 0 || rounds_wanted == 0; }
  bool covers_evaluations() const { return evaluations == evaluations_wanted; }
  bool covers_run() const { return rounds == rounds_wanted; }
  /// Returns the epsilon that is sure to be left after the run; infinite without a budget.
  double left() const { return std::isinf(budget) ? budget : std::max(0.0, budget - at_most); }
};

/// Rows that count before the run: those of the hospital's account in the ledger home, none with a
/// ledger of the run. Charges nothing. Errors: those of HospitalAccount::preview.
Result<std::vector<privacy::LedgerRow>> rows_before(const FederationConfig& config,
                                                    std::size_t hospital);

/// Says how far a resumed run has come.
struct RunProgress {
  std::uint64_t steps = 0;                           ///< that will not be charged, or not again
  const privacy::LedgerEntry* last_entry = nullptr;  ///< null: it has charged nothing
  std::uint32_t scored_round = 0;                    ///< the last round with an evaluation
  std::uint64_t repeats = spare_steps;               ///< batches that further crashes may waste
  const EvaluationConfig* count = nullptr;           ///< that is still to be charged before the run
  std::span<const ReservedRun> reserved = {};        ///< These runs count as if they had ended.
};

/// Plays the rest of the run, after `before`. Errors: mismatch (rows of another
/// privacy unit), limit_exceeded (more steps than a ledger holds), those of DpSgdParams::check.
Result<BudgetForecast> forecast_budget(const RunConfig& run, PrivacyUnit unit,
                                       const privacy::DpSgdParams& params,
                                       std::span<const privacy::LedgerRow> before,
                                       const RunProgress& progress = {},
                                       const EvaluationConfig& evaluation = {});

/// Returns the forecast for the hospital's own account. It needs no model, so `delta_total` leaves
/// out this run's overflow. It asks for the notes only if they can change the result. Errors: those
/// of the two above, and of RunNotes::of.
Result<BudgetForecast> forecast_account(RunNotes& run_notes, std::size_t hospital,
                                        const RunProgress& progress = {});

/// Returns one sentence: what the run spends of the budget, what it leaves, and that this is final.
std::string spending_sentence(const std::string& hospital, const BudgetForecast& forecast);

/// Returns "raises the limit from 3 to 8 for the cohort first", with both deltas if they differ.
std::string raise_words(const privacy::LimitRaise& raise);

/// Returns a warning for each limit that the run raises.
std::vector<Notice> raise_notices(const std::string& hospital, const BudgetForecast& forecast);

/// Returns a sentence with the remedy for a forecast that does not cover all evaluations.
std::string skipped_evaluations_sentence(const std::string& hospital,
                                         const BudgetForecast& forecast);

}  // namespace hippocrypt::federation
