#pragma once
// What `withdraw` says before and after its work. Patients are numbered, because no message repeats
// an ID.

#include <nlohmann/json.hpp>
#include <string>

#include "app/patients/withdraw_patients.hpp"

namespace hippocrypt::cli {

/// Says what was done with the patients' notes. It has no epsilon, which a run may still raise.
std::string preview_text(const app::WithdrawalScope& scope, const app::PatientUses& uses);

/// Says the same with the epsilons, and what the withdrawal has and has not done.
std::string outcome_text(const app::WithdrawalOutcome& outcome);
nlohmann::ordered_json outcome_json(const app::WithdrawalOutcome& outcome);

}  // namespace hippocrypt::cli
