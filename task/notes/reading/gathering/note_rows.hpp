#pragma once
// Joins the rows of notes that a database stores in pieces, as Epic's Clarity does.

#include <cstdint>
#include <string_view>

#include "task/notes/note_report.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"

namespace hippocrypt::notes {

/// Returns the number of a row within its note, or no_number if the value is no whole number.
std::uint32_t read_row_number(std::string_view value);

/// Replaces the rows with one patient and one note ID by one note, which stands where the first of
/// them stood. What is put between two rows depends on that note alone. Errors: malformed (a row
/// without a number, two different rows with one number), mismatch (the rows of a note differ in
/// patient or split).
Status join_rows(GatheredNotes& gathered, NoteFileReport& report);

}  // namespace hippocrypt::notes
