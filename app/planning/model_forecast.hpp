#pragma once
// Forecasts the statement of a run's model, for `plan`, a study's terms and `join`.

#include <vector>

#include "app/planning/run_plan.hpp"

namespace hippocrypt::app {

/// Returns a study's hospitals as the statement at the hospital `own` will list them. Its ledger's
/// figures do not enter the model's epsilon, but the weaknesses of its account do.
std::vector<privacy::StatedHospital> study_hospitals(federation::RunNotes& notes, std::size_t own);

/// States the model of `train` or `simulate`, with the most that its ledgers will show.
privacy::Statement forecast_statement(const RunPlan& plan, privacy::ModelHistory inherited);

}  // namespace hippocrypt::app
