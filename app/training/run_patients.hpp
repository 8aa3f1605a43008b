#pragma once
// What a run checks about its patients before it begins, and records about them.

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Refuses a run that could not apply the withdrawals, or protect each patient. The folders in
/// `runs` have kept their withdrawals. It takes withdrawn patients out of the program's copies of
/// the notes. Errors: mismatch (the IDs are changed or missing, the ledger home is another, or an
/// upload was deleted), those of check_unit_fits_notes, check_kept_withdrawals and erase_from_copy.
Status check_patients(const IntendedRun& run, const std::filesystem::path& runs,
                      RunChannel& channel);

/// Compares the public text of a new run on accounts with their notes, unless another party has
/// written it. Errors: those of check_public_text.
Status check_text_of_run(const IntendedRun& run, RunChannel& channel);

/// Records in the ledger home where the run is and whom it has read, so that `withdraw` finds it.
/// Errors: those of record_reading.
Status record_patients(const IntendedRun& run, const std::filesystem::path& run_folder);

/// Tells how a simulation has divided its groups' patients, and keeps that for the report. Errors:
/// those of save_partitions.
Status record_partitions(const IntendedRun& run, const std::filesystem::path& run_folder,
                         RunChannel& channel);

}  // namespace hippocrypt::app
