#pragma once
// What the limits of hospitals' accounts mean for a run that is about to begin.

#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "federation/plan/budget_forecast.hpp"
#include "hippocrypt/notice.hpp"
#include "privacy/statement/model_history.hpp"

namespace hippocrypt::app {

/// Gives each of these hospitals that states no budget the limit of its account. Earlier releases
/// recorded none in the ledger, so for a new run it is that of the last run in `runs`. Returns a
/// warning for each collusion_budget that is looser than in that run, whose record alone keeps it.
std::vector<Notice> take_account_limits(federation::FederationConfig& config,
                                        std::span<const std::size_t> hospitals,
                                        const std::optional<std::filesystem::path>& runs);

/// Returns the run's cohorts, or nothing if the accounts have no other than the first.
std::vector<std::string> cohorts_to_name(const federation::FederationConfig& config);

/// Refuses a run of so many hospitals if too few of their forecasts cover every round, or one
/// evaluation if it only evaluates or counts. Errors: budget_exhausted.
Status check_budgets_reach_end(const federation::FederationConfig& config, std::size_t hospitals,
                               const std::map<std::size_t, federation::BudgetForecast>& forecasts);

/// Refuses cohorts if the model descends from a run that charged this hospital on another account,
/// whose patients this one would take for new. Errors: mismatch.
Status check_account_of_start(const federation::FederationConfig& config, std::size_t hospital,
                              const privacy::ModelHistory& inherited);

}  // namespace hippocrypt::app
