#pragma once
// What the same file costs and gives at each training.effort.

#include <nlohmann/json.hpp>
#include <string>

#include "app/planning/run_plan.hpp"

namespace hippocrypt::app {

/// Returns a table of the efforts, and the advice for the chosen one. It is empty without a recipe.
std::string efforts_text(const RunPlan& plan);
/// Returns a list with one object for each effort.
nlohmann::ordered_json efforts_json(const RunPlan& plan);
/// Returns null where there is no advice.
nlohmann::ordered_json advice_json(const std::optional<LearningAdvice>& advice);

/// Returns the advice by the patients whom the notes give to training, if they are fewer than half
/// of those declared. A hospital that joins does not know those of the others, and gets none.
std::optional<LearningAdvice> advice_for_notes(const RunPlan& plan);

}  // namespace hippocrypt::app
