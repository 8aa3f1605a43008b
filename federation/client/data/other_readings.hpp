#pragma once
// Reads a hospital's export as earlier runs may have read it, so that its account still knows it.

#include "federation/client/data/run_notes.hpp"

namespace hippocrypt::federation {

/// Returns what the notes are recognised by under each of notes::other_ways_to_read.
std::vector<privacy::NotesIdentity> other_readings(const FederationConfig& config,
                                                   const HospitalNotes& read);

/// Returns whether the first reading rules gave the patients of `file` other IDs, and so perhaps
/// another side of the split.
bool had_other_ids(const HospitalConfig& hospital, const notes::NoteFile& file);

}  // namespace hippocrypt::federation
