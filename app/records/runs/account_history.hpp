#pragma once
// What an account's cohorts have spent over all its runs, for `budget --accounts` and the console.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/registry/withdrawal_record.hpp"

namespace hippocrypt::app {

/// Describes a run's part in a cohort.
struct AccountRun {
  std::string run;
  std::uint64_t rounds = 0, steps = 0;
  std::uint64_t last_row = 0;
  std::int64_t last_charge = 0;
  std::optional<double> limit = {};  ///< at its last charge; earlier releases recorded none
  double epsilon = 0;                ///< of the cohort, after the run's last charge
  std::optional<privacy::Collusion> collusion = {};
  double limit_delta = 0;
};

struct RecordedRaise : privacy::LimitRaise {
  std::string run;
  std::int64_t unix_time_s = 0;
};

struct CohortHistory {
  privacy::BudgetReport report;
  std::optional<double> limit;        ///< today's
  std::vector<AccountRun> runs = {};  ///< in the order of their last charges
  std::vector<RecordedRaise> raises = {};
  double limit_delta = 0;                  ///< is the report's delta if there is no limit
  privacy::Guarantee at_limit_delta = {};  ///< what the limit has to be compared with
};

struct AccountHistory {
  std::string hospital;
  privacy::BudgetReport report;  ///< of the cohort that has spent the most
  privacy::KnownOverlaps overlaps;
  std::vector<CohortHistory> cohorts = {};  ///< in the order of their first use
  privacy::WithdrawalHistory withdrawals = {};
  std::optional<double> epsilon_of_all_cohorts = {};  ///< if there are several
};

/// Errors: those of Ledger::open_to_read and budget_report.
Result<std::vector<AccountHistory>> read_account_histories(const std::filesystem::path& home,
                                                           double delta);

/// An infinite or unknown limit is null, and so is what is left of it.
nlohmann::ordered_json to_json(const AccountHistory& account);

nlohmann::ordered_json to_json(const privacy::WithdrawalHistory& withdrawals);
/// Says how many patients have withdrawn and when, without a full stop; nothing if none has.
std::string withdrawals_text(const privacy::WithdrawalHistory& withdrawals);

/// Returns what is left of a limit, rounded down so that it adds up with what is spent.
double left_of(double limit, double epsilon);

}  // namespace hippocrypt::app
