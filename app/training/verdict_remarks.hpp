#pragma once
// What a verdict says beside its score: overfitting, and a hospital at which the model fails.

#include <map>
#include <string>

#include "app/records/runs/learning_curve.hpp"
#include "task/scoring/task_measure.hpp"

namespace hippocrypt::app {

/// Returns sentences on early stopping, overfitting and the model that was kept. Each begins with a
/// space, and there are none for a run whose held-out loss was lowest at its end, or which gets
/// no advice.
std::string curve_remarks(const federation::FederationConfig& config,
                          const federation::RunRecord& record, const LearningCurve& curve);

/// Returns such a sentence on the hospitals whose score is clearly far below that of all patients.
std::string hospital_remark(const task::TaskMeasure& measure);

}  // namespace hippocrypt::app
