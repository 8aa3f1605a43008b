#pragma once
// Reads a hospital's export as earlier runs may have read it, so that its account still knows it.

#include <array>

#include "federation/client/data/run_notes.hpp"

namespace hippocrypt::federation {

/// With ReadOptions::is_of_earlier_run, these values of `encoding` give the two readings of a file
/// that is not UTF-8: as Windows-1252, and with replacement characters.
inline constexpr std::array earlier_encodings{"", "UTF-8"};

/// Returns what the notes are recognised by under other options and the rules of earlier releases.
std::vector<privacy::NotesIdentity> other_readings(const FederationConfig& config,
                                                   const HospitalNotes& read);

/// Returns whether the first reading rules gave the patients of `file` other IDs, and so perhaps
/// another side of the split.
bool had_other_ids(const HospitalConfig& hospital, const notes::NoteFile& file);

/// Returns the patient IDs that the first reading rules find in the export, and that `file` lacks.
FormerIds ids_of_first_rules(const HospitalConfig& hospital, const notes::NoteFile& file);

/// Returns the IDs that a stored run may have read in the export, and that `file` does not have.
FormerIds former_ids(const HospitalConfig& hospital, const notes::NoteFile& file);

/// Returns whether the hospital's account has put one of these IDs on a side of its split.
bool has_split_any(const FederationConfig& config, std::size_t hospital, const FormerIds& ids);

}  // namespace hippocrypt::federation
