#pragma once
// Compares the values of a hospital's labels with the task's. What it finds stays at the hospital.

#include "federation/client/data/run_notes.hpp"

namespace hippocrypt::federation {

/// Returns a warning for each field that has values which the task does not list.
std::vector<Notice> unlisted_value_warnings(const task::TaskConfig& task,
                                            std::span<const notes::Note> notes);

/// Refuses a new run if most cases of a field have only such values, and these look like other
/// spellings, or the field has one value and an account would be charged. It does the same for the
/// lists of written answers. Errors: invalid_config, also that of check_labels_are_settled.
Status check_values_fit(const FederationConfig& config, const HospitalNotes& own);

/// Writes a proposal for a value map that does not exist yet, and returns the error that says so.
Error propose_value_map(const task::TaskConfig& task, std::span<const notes::Note> notes,
                        const std::string& path);

}  // namespace hippocrypt::federation
