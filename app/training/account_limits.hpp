#pragma once
// What the limits of hospitals' accounts mean for a run that is about to begin.

#include <filesystem>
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

/// Returns whether the budget covers more rounds of learning than of selecting words, and so at
/// least one. A run that only evaluates or counts needs one evaluation instead.
bool reaches_learning(const federation::FederationConfig& config,
                      const federation::BudgetForecast& forecast);

/// Returns the refusal of a run that does not, with the code budget_exhausted.
Error hopeless_run(const federation::FederationConfig& config, std::size_t hospital,
                   const federation::BudgetForecast& forecast);

/// Refuses cohorts if the model descends from a run that charged this hospital on another account,
/// whose patients this one would take for new. Errors: mismatch.
Status check_account_of_start(const federation::FederationConfig& config, std::size_t hospital,
                              const privacy::ModelHistory& inherited);

}  // namespace hippocrypt::app
