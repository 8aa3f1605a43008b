#pragma once
// How a run ended, as text: at the end of a simulation, and of a hospital's part in a federation.

#include <string>
#include <string_view>
#include <vector>

#include "federation/common/run_record.hpp"
#include "records/runs/run_budgets.hpp"
#include "records/runs/run_result.hpp"

namespace hippocrypt::app {

/// How near an account is to its budget; those without a limit come last, by epsilon.
double budget_share(double epsilon, double budget);

/// Losses, steps and failures, a row a hospital.
std::string loss_table(const federation::RunRecord& record);
/// Returns what the tables leave out of a large federation.
std::string large_summary(const federation::RunRecord& record);
/// Returns the epsilon of a run of one hospital, and what it means.
std::string claim_text(const federation::RunRecord& record, const std::string& unit);
/// Every round of every hospital, unless that is more than anybody reads.
std::string rounds_or_where(const federation::RunRecord& record,
                            const std::vector<HospitalBudget>& budgets);
/// How it ended, who failed, and the account that is nearest to its budget.
std::string end_summary(const federation::RunRecord& record,
                        const std::vector<HospitalBudget>& budgets);

/// Returns "replace_one" if any step of any account was charged so, and "add_remove" otherwise.
std::string_view relation_of(const std::vector<HospitalBudget>& budgets);
/// Returns a line for each fact that qualifies the accounts' epsilons, with the hospitals
/// concerned.
std::string caveat_lines(const std::vector<HospitalBudget>& budgets, bool with_evaluations = true);

/// Returns the sentence that says whether the run helped, after the command that scores its task on
/// all held-out notes. It is empty for a run without a verdict.
std::string verdict_lines(const StoredResult& result);

/// Returns the word as a shell takes it.
std::string shell_word(const std::string& word);

/// Returns the model's figure after an early stop, where the ledgers' are too small; else nothing.
std::string early_stop_lines(const federation::RunRecord& record,
                             const std::filesystem::path& folder);

}  // namespace hippocrypt::app
