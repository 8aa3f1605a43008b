#pragma once
// What a run checks about its patients before it begins, and records about them.

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Tells what is doubtful about the patients' IDs, and compares the ledger home with the
/// withdrawals that the folders in `runs` have kept. Errors: mismatch (the IDs have changed), those
/// of check_kept_withdrawals.
Status check_patients(const IntendedRun& run, const std::filesystem::path& runs,
                      RunChannel& channel);

/// Compares the public text of a new run on accounts with their notes, unless another party has
/// written it. Errors: those of check_public_text.
Status check_text_of_run(const IntendedRun& run, RunChannel& channel);

/// Records in the ledger home where the run is and whom it has read. A run without an account only
/// warns if that fails. Errors: those of record_reading.
Status record_patients(const IntendedRun& run, const std::filesystem::path& run_folder,
                       RunChannel& channel);

/// Tells how a simulation has divided its groups' patients, and keeps that for the report. Errors:
/// those of save_partitions.
Status record_partitions(const IntendedRun& run, const std::filesystem::path& run_folder,
                         RunChannel& channel);

}  // namespace hippocrypt::app
