#pragma once
// The part of `init` that shows how notes and labels are joined.

#include "app/planning/study_file.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::cli {

/// Reads the notes, and prints the join. If it
/// matters what cases without a code mean, a user at a terminal says so, and `source` keeps the
/// answer. Errors: those of read_notes and ask.
Result<notes::NoteFile> read_and_show_cases(app::NotesSource& source);

}  // namespace hippocrypt::cli
