#pragma once
// The verdict of a hospital that cannot generate answers locally.

#include <span>
#include <string>

#include "task/scoring/judgement.hpp"
#include "task/scoring/patient_losses.hpp"

namespace hippocrypt::task {

SummedLosses sum_of_answers(std::span<const PatientLosses> patients);

/// Applies the rule of a task's measure to the loss, with intervals from resampling the patients.
/// `start` names the model before training, and `basis` the notes.
Judgement judge_losses(std::span<const PatientLosses> patients, const std::string& start,
                       const std::string& basis, bool is_start_lost);

}  // namespace hippocrypt::task
