#pragma once
// The part of `plan` that says whether a GPU would pay.

#include <nlohmann/json.hpp>
#include <string>

namespace hippocrypt::app {

struct RunPlan;

/// Both are empty if the run uses the PyTorch engine already, or takes no step.
std::string gpu_text(const RunPlan& plan);
nlohmann::ordered_json gpu_json(const RunPlan& plan);

}  // namespace hippocrypt::app
