#pragma once
// What `withdraw` says before and after its work. Patients are numbered, because no message repeats
// an ID.

#include <nlohmann/json.hpp>
#include <string>

#include "app/patients/patient_uses.hpp"
#include "app/patients/stored_notes.hpp"

namespace hippocrypt::cli {

/// Says what was done with the patients' notes, and what a withdrawal cannot undo.
std::string uses_text(const app::WithdrawalScope& scope, const app::PatientUses& uses);

struct WithdrawalOutcome {
  const app::WithdrawalScope& scope;
  const app::PatientUses& uses;
  app::WithdrawalPlaces places;
  app::Erasure erased;
};

/// Says what was done, and what was not.
std::string outcome_text(const WithdrawalOutcome& outcome);
nlohmann::ordered_json outcome_json(const WithdrawalOutcome& outcome);

}  // namespace hippocrypt::cli
