#pragma once
// Keeps a run from training on what is left of an export whose notes are largely lost. The messages
// have exact counts, so they must stay at the hospital.

#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "task/notes/note_report.hpp"

namespace hippocrypt::federation {

/// Returns the name of the hospital's notes, or the files that its group shares.
std::string export_name(const HospitalConfig& hospital);

/// Refuses a new run if more than a quarter of the notes `name`, and at least ten, are garbled or
/// were left out against the user's will. Errors: invalid_config.
Status check_little_is_lost(const notes::NoteFileReport& report, const std::string& name,
                            const notes::ReadOptions& options);

/// Returns notes::losses_and_changes, and a warning if that check will refuse the run.
std::vector<Notice> reading_forecast(const notes::NoteFileReport& report, const std::string& name,
                                     const notes::ReadOptions& options);

}  // namespace hippocrypt::federation
