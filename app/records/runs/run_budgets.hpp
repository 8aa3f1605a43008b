#pragma once
// What the ledgers of a run say, as the `budget` command and the end of `simulate` show it.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/records/plot/epsilon_plot.hpp"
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

/// Opens and verifies every hospital's ledger. A ledger that does not exist although the record
/// says that steps were taken is an error. Whoever reads the same run again passes the same
/// options. Errors: those of Ledger::open_to_read and budget_report; tampered where a ledger
/// is an older copy than the run has charged.
Result<std::vector<HospitalBudget>> read_budgets(const std::filesystem::path& run_folder,
                                                 const federation::RunRecord& record,
                                                 const privacy::BudgetReportOptions& options = {});

/// {delta, hospitals[{name, budget, epsilon, epsilon_rdp, epsilon_pld, rounds_left, rounds[{round,
/// q, sigma, steps, epsilon, epsilon_rdp, epsilon_pld}]}]}; epsilon is the smaller of the two. An
/// infinite budget or epsilon is null, and so is rounds_left without a limit.
nlohmann::ordered_json to_json(double delta, const std::vector<HospitalBudget>& budgets);

/// Returns whether neither budget limits the number of rounds.
bool has_no_limit(double budget, const std::optional<privacy::Collusion>& collusion);

/// Returns the largest second epsilon of the accounts, with the fewest tolerated colluders.
std::optional<privacy::Collusion> worst_collusion(const std::vector<HospitalBudget>& budgets);

/// One row a hospital and round.
std::string round_table(const std::vector<HospitalBudget>& budgets);
/// One row a hospital.
std::string summary_table(const std::vector<HospitalBudget>& budgets, bool is_whole = true);
/// Returns that table with its explanation and remarks. Unless it `is_whole`, it has at most 20
/// lines, and keeps the accounts that have spent the most.
std::string accounts_summary(std::vector<HospitalBudget> budgets, bool is_whole);

/// The accounts as a plot.
EpsilonPlot budget_plot(const federation::RunRecord& record,
                        const std::vector<HospitalBudget>& budgets);

/// Returns null for an account without evaluations.
nlohmann::ordered_json to_json(const privacy::EvaluationSpending& spending);

}  // namespace hippocrypt::app
