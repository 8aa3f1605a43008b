#pragma once
// The curves of epsilon by round: of a run's ledgers, of their other cohorts, and of its settings.

#include "app/records/plot/epsilon_plot.hpp"
#include "app/records/runs/run_budgets.hpp"

namespace hippocrypt::app {

/// Returns the accounts as a plot.
EpsilonPlot budget_plot(const federation::RunRecord& record,
                        const std::vector<HospitalBudget>& budgets);

/// Returns `budgets`, followed by the other cohorts of their accounts with today's limits. Errors:
/// those of Ledger::open_to_read and budget_report.
Result<std::vector<HospitalBudget>> with_other_cohorts(const federation::RunRecord& record,
                                                       std::vector<HospitalBudget> budgets);

/// Returns what the run's public settings charge a hospital that trains in every round, up to the
/// last one that was held. It is empty if an earlier release has recorded no such plan.
/// Errors: those of history_of_run and budget_report.
Result<std::vector<HospitalBudget>> budget_by_settings(const federation::RunRecord& record,
                                                       const std::filesystem::path& run_folder);

/// Says what that figure leaves out.
inline constexpr const char* by_settings_remark =
    "These figures follow from the study's public settings, for a hospital that trains in every "
    "round and has the study's default budget. Only its own ledger also has its earlier runs, its "
    "evaluations, any batches that crashes have wasted, and any excess over privacy.patients.";

/// Returns [{name, budget, epsilons[]}], with an epsilon for each round.
nlohmann::ordered_json curves_json(const EpsilonPlot& plot);

}  // namespace hippocrypt::app
