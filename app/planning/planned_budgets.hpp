#pragma once
// Shows what a planned run spends of each hospital's budgets.

#include <nlohmann/json.hpp>
#include <string>

#include "app/planning/run_plan.hpp"

namespace hippocrypt::app {

/// Returns a table. An account that has shared noise, or will have, gets a row for each epsilon.
std::string planned_budgets_text(const RunPlan& plan);
nlohmann::ordered_json planned_budget_json(const federation::BudgetForecast& budget);

}  // namespace hippocrypt::app
