#pragma once
// What is left of a run that may have begun, and what that will cost.

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>

#include "federation/common/federation_config.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Returns the newest run called `name` in a hospital's `folder`, unless it has finished.
std::optional<std::filesystem::path> unfinished_run_of(const std::filesystem::path& folder,
                                                       const std::string& name);

/// Calls keep_earlier_reading for that run of the configuration, if the hospital's `folder` has
/// one.
void keep_reading_of_site(const std::filesystem::path& folder,
                          federation::FederationConfig& config);

/// Returns the forecast for the steps that the hospital's account has not paid for yet: all of a
/// new run, or the rest of the run in `resumed`. Errors: those of forecast_account.
Result<federation::BudgetForecast> forecast_rest(
    federation::RunNotes& notes, std::size_t hospital,
    const std::optional<std::filesystem::path>& resumed,
    std::span<const federation::ReservedRun> reserved = {});

}  // namespace hippocrypt::app
