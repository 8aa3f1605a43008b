#pragma once
// What the ledgers of a run say, as the `budget` command and the end of `simulate` show it.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/records/result/paid_rounds.hpp"
#include "base/sha256.hpp"
#include "federation/common/run_record.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/ledger/budget_report.hpp"

namespace hippocrypt::app {

struct HospitalBudget {
  std::string name;
  privacy::BudgetReport report;  ///< without rows when the hospital has not spent anything
  /// The account's last row, and the hash at the head of its ledger.
  std::optional<privacy::LedgerEntry> last = std::nullopt;
  Hash256 head{};

  /// Returns whose figures these are, such as "anna" or "anna, cohort 2025".
  std::string subject() const;
};

/// Says up to when an account is read. For a run that has charged nothing, both are today.
enum class AccountTime { end_of_run, today };

/// Opens and verifies every hospital's ledger. A ledger that does not exist although the record
/// says that steps were taken is an error. Errors: those of Ledger::open_to_read and
/// budget_report; tampered where a ledger is an older copy than the run has charged.
Result<std::vector<HospitalBudget>> read_budgets(const std::filesystem::path& run_folder,
                                                 const federation::RunRecord& record,
                                                 AccountTime until = AccountTime::end_of_run);

/// Verifies the ledgers as read_budgets does, and computes nothing.
Status check_ledgers(const std::filesystem::path& run_folder, const federation::RunRecord& record);

LedgerRounds ledger_rounds(const federation::RunRecord& record,
                           std::span<const HospitalBudget> budgets);

/// {delta, hospitals[{name, budget, epsilon, epsilon_rdp, epsilon_pld, rounds_left, after_run,
/// rounds[{round, q, sigma, steps, epsilon, epsilon_rdp, epsilon_pld}], history}]}; epsilon is the
/// smaller of the two. An infinite budget or epsilon is null, and so is rounds_left without a
/// limit.
nlohmann::ordered_json to_json(const federation::RunRecord& record,
                               const std::vector<HospitalBudget>& budgets);

/// Returns whether neither budget limits the number of rounds.
bool has_no_limit(double budget, const std::optional<privacy::Collusion>& collusion);

/// Returns the largest second epsilon of the accounts, with the fewest tolerated colluders.
std::optional<privacy::Collusion> worst_collusion(const std::vector<HospitalBudget>& budgets);

/// Returns null for an account without evaluations.
nlohmann::ordered_json to_json(const privacy::EvaluationSpending& spending);

}  // namespace hippocrypt::app
