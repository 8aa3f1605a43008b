#pragma once
// Carries out a withdrawal: records it, erases what is stored, and only then says what was spent.

#include "app/patients/patient_uses.hpp"
#include "app/patients/stored_notes.hpp"

namespace hippocrypt::app {

struct WithdrawalOutcome {
  WithdrawalScope scope;
  PatientUses uses;  ///< Its epsilons cover every step before the withdrawal's row.
  WithdrawalPlaces places;
  Erasure erased;
};

/// `queues` are further review queues to erase the patients from. Errors: those of find_scope,
/// record_withdrawal, erase_stored_notes and find_uses.
Result<WithdrawalOutcome> withdraw_patients(const Withdrawal& request,
                                            const std::vector<std::filesystem::path>& queues);

}  // namespace hippocrypt::app
