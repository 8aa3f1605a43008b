#pragma once
// How a run ended, as text: at the end of a simulation, and of a hospital's part in a federation.

#include <string>
#include <string_view>
#include <vector>

#include "app/records/runs/run_budgets.hpp"
#include "app/records/runs/run_result.hpp"
#include "base/shell_word.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {

/// Losses, steps and failures, a row a hospital.
std::string loss_table(const federation::RunRecord& record);
/// Returns what the tables leave out of a large federation.
std::string large_summary(const federation::RunRecord& record);
/// Returns what the worst of the run's accounts has spent; nothing for a run without noise.
std::string spending_line(const StoredResult& result);
/// Every round of every hospital, unless that is more than anybody reads.
std::string rounds_or_where(const federation::RunRecord& record,
                            const std::vector<HospitalBudget>& budgets);
/// Says how it ended, who failed, what was spent, and the model's headline.
std::string end_summary(const StoredResult& result);

/// Returns "replace_one" if any step of any account was charged so, and "add_remove" otherwise.
std::string_view relation_of(const std::vector<HospitalBudget>& budgets);
/// Returns a line for each fact that qualifies the accounts' epsilons, with the hospitals
/// concerned.
std::string caveat_lines(const std::vector<HospitalBudget>& budgets);

/// Returns the sentence that says whether the run helped, after the command that scores its task on
/// all held-out notes. The epochs, the batch size and the learning rate precede them.
std::string verdict_lines(const StoredResult& result);

/// Returns the model's headline, with the condition of a figure that leaves out planned rounds.
std::string headline_lines(const privacy::Statement& statement);
/// Returns the two lines that replace those after all rounds of a practice run, or else nothing.
std::string practice_lines(const privacy::Statement& statement,
                           const federation::RunRecord& record);

}  // namespace hippocrypt::app
