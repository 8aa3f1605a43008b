#pragma once
// Forecasts what it costs an encoder to read the hospitals' notes once, as `extract` and `classify`
// do, one hospital after another.

#include "app/planning/run_plan.hpp"
#include "hippocrypt/plan.hpp"

namespace hippocrypt::app {

bool plans_encoder(const PlanInputs& inputs);

/// Contacts no server, and touches no privacy account. Errors: cancelled; those of the model, of
/// the notes and of inference_traffic.
Result<Plan> plan_encoder(PlanInputs inputs);

}  // namespace hippocrypt::app
