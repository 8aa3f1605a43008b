#pragma once
// The withdrawals that count for what a command stores on behalf of a finished run.

#include <filesystem>

#include "federation/client/data/withdrawn_patients.hpp"

namespace hippocrypt::app {

/// Returns the ledger home that the run has used. If that is not known or has gone, or if the
/// folder is empty, it returns the user's. Errors: those of ledger_home.
Result<std::filesystem::path> home_of_run(const std::filesystem::path& run_folder);

/// Returns those of the run's account, or else all of its ledger home. Errors: those of
/// WithdrawnPatients::read and check_kept_withdrawals.
Result<federation::WithdrawnPatients> withdrawn_for_run(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
