#pragma once
// The patients that a run began with. They show whether the notes of a resumed run differ only by
// patients who have withdrawn. The run's folder keeps keyed hashes of their IDs and texts.

#include <filesystem>

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Keeps what record_reading has returned, unless the run has begun. Errors: those of write_tags.
Status keep_begun_patients(const IntendedRun& run, const std::string& hospital,
                           const privacy::NoteTags& used, const std::filesystem::path& run_folder);

/// Returns what to tell the user if withdrawals explain why the notes of a resumed run have
/// changed, and otherwise nothing.
std::optional<Notice> explain_by_withdrawals(const IntendedRun& run,
                                             const federation::HospitalNotes& own);

}  // namespace hippocrypt::app
