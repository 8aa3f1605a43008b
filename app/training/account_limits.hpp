#pragma once
// What the limits of hospitals' accounts mean for a run that is about to begin.

#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "federation/plan/budget_forecast.hpp"
#include "privacy/statement/model_history.hpp"

namespace hippocrypt::app {

/// Gives each of these hospitals the limits of its account where it states no budget or no
/// collusion_budget. If the ledger is of a release that did not record one, it is that of the last
/// run in `runs`.
void take_account_limits(federation::FederationConfig& config,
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
