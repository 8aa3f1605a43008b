#pragma once
// Chooses the notes that a recurring job has to process.

#include <string>

#include "base/progress_listener.hpp"
#include "base/sha256.hpp"
#include "inference/tables/job_state.hpp"
#include "inference/writers/table_format.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::app {

/// Checks that each note has an ID of its own, and for OMOP a whole number. Errors: invalid_config.
Status check_note_ids(const notes::NoteFile& file, const TableFormat& format);

/// Adds all of a note that its rows depend on.
void add_table_note(Sha256& hash, const notes::Note& note);

/// Removes the notes that `state` has with the same content and `method`, and enters the others
/// into it. Returns the table of those whose earlier rows are replaced.
std::string keep_changed_notes(notes::NoteFile& file, JobState& state, const TableFormat& format,
                               const std::string& method, const std::string& model_version,
                               ProgressListener& progress);

}  // namespace hippocrypt::app
