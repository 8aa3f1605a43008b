#pragma once
// Notes that have patient IDs are protected for each patient. A run that would charge an account
// for single notes of theirs does not begin.

#include "federation/common/federation_config.hpp"
#include "task/notes/note_report.hpp"

namespace hippocrypt::federation {

/// Looks for the field that `patient = "none"` hides, for which it reads the notes again. Errors:
/// invalid_config (the run has notes as units, and such a field exists).
Status check_no_ignored_ids(const FederationConfig& config, std::size_t hospital);

/// Does the same, and also refuses notes as units if the `report` of their reading has patients.
Status check_unit_fits_notes(const FederationConfig& config, std::size_t hospital,
                             const notes::NoteFileReport& report);

}  // namespace hippocrypt::federation
