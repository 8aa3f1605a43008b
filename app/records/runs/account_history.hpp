#pragma once
// What an account's cohorts have spent over all its runs, for `budget --accounts` and the console.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "app/records/runs/history_views.hpp"
#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/registry/withdrawal_record.hpp"

namespace hippocrypt::app {

/// Is the delta of an account that nothing has charged.
inline constexpr double usual_delta = 1e-5;

/// Describes a run's part in a cohort.
struct AccountRun {
  std::string run;
  std::uint64_t rounds = 0, steps = 0;
  privacy::BudgetReportRow last_charge = {};
};

struct RecordedRaise : privacy::LimitRaise {
  std::string run;
  std::int64_t unix_time_s = 0;
  std::uint64_t row = 0;  ///< of the ledger
};

struct CohortHistory {
  privacy::BudgetReport report;
  std::optional<double> limit;        ///< today's
  std::vector<AccountRun> runs = {};  ///< in the order of their last charges
  std::vector<RecordedRaise> raises = {};
};

struct AccountHistory {
  std::string hospital;
  privacy::KnownOverlaps overlaps;
  std::vector<CohortHistory> cohorts = {};  ///< in the order of their first use
  privacy::WithdrawalHistory withdrawals = {};
  std::optional<double> epsilon_of_all_cohorts = {};  ///< if there are several

  /// Returns the report of the cohort that has spent the most.
  const privacy::BudgetReport& costliest() const;
  /// Returns the largest second epsilon of all cohorts.
  std::optional<privacy::Collusion> collusion() const;
};

/// Errors: those of Ledger::open_to_read and budget_report.
Result<std::vector<AccountHistory>> read_account_histories(const std::filesystem::path& home);

/// An infinite or unknown limit is null, and so is what is left of it.
nlohmann::ordered_json to_json(const AccountHistory& account);

nlohmann::ordered_json to_json(const privacy::WithdrawalHistory& withdrawals);
/// Says how many patients have withdrawn and when, without a full stop; nothing if none has.
std::string withdrawals_text(const privacy::WithdrawalHistory& withdrawals);

}  // namespace hippocrypt::app
