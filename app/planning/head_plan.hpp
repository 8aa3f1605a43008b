#pragma once
// The part of a plan that concerns steps on stored rows: their number, and the time of each phase.

#include "app/planning/run_plan.hpp"

namespace hippocrypt::app {

/// Both are empty for a run that stores no rows.
std::string head_plan_text(const RunPlan& plan);
nlohmann::ordered_json head_plan_json(const RunPlan& plan);

}  // namespace hippocrypt::app
