#pragma once
// Keeps one model from learning the same notes both with `train --public` and with noise.

#include <filesystem>

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Refuses public notes that an account or an earlier run of the model knows, and a new private run
/// whose start or base model has learned its notes as public. Errors: mismatch, those of
/// TagStore::sharing and check_has_no_account.
Status check_public_notes(const IntendedRun& run, const federation::HospitalNotes& own);

/// Keeps the tags of a public run's notes in the ledger home, and does nothing for other runs. A
/// failure is only a warning, because such a run needs no ledger home.
void remember_public_notes(const IntendedRun& run, const std::filesystem::path& run_folder,
                           RunChannel& channel);

}  // namespace hippocrypt::app
