#pragma once
// Decides which patients are trained on and which are held out.

#include <optional>
#include <string_view>

#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"

namespace hippocrypt::notes {

inline constexpr Finding inherited_split_finding{
    "inherited_splits", "notes that take their split from another note of their patient"};

/// Returns the split that a word names; `none` for a blank one, and nothing for an unknown one.
std::optional<GivenSplit> read_split(std::string_view word);

/// Leaves out the dev or the test split if `heldout` names the other, and reports the size of each.
/// Errors: invalid_config (no note is in the split that is named).
Status choose_heldout(GatheredNotes& gathered, std::string_view heldout, NoteFileReport& report);

/// Gives each note of a file without patients an ID that is derived from its text. By the second
/// rules for pairs, it is derived from the input alone.
void make_up_patients(GatheredNotes& gathered, const PairReading& pairs, NoteFileReport& report);

/// Puts all notes of a patient into the split that the file gives, or else that the ID draws.
/// Errors: mismatch (a patient in both splits).
Status assign_splits(GatheredNotes& gathered, const NumberedPatients& patients,
                     NoteFileReport& report);

/// Draws the split and counts the patients again after some were removed, so that those have no
/// influence on who is held out.
void split_remaining_patients(std::vector<Note>& notes, NoteFileReport& report);

/// Returns the side that is given, or else the one that the patient's ID draws.
Split usual_split(std::string_view patient_id, GivenSplit given);

}  // namespace hippocrypt::notes
