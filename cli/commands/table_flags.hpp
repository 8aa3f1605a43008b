#pragma once
// The flags and the input of the commands that write a table about notes.

#include "app/inference/output/note_table.hpp"
#include "cli/support/command_line.hpp"
#include "cli/support/progress.hpp"

namespace hippocrypt::cli {

/// Adds the notes, --output, --format, --keep, --batch, --restart and the flags for reading notes.
/// Call it after the command's own flags, as add_note_flags.
void add_table_flags(CLI::App& command, app::TableOptions& options);

/// Reads the notes verbatim, and prints the warnings. A note's text and its patient_id may be
/// empty. Errors: those of read_notes.
Result<notes::NoteFile> read_table_notes(const app::TableOptions& options);

/// Writes the table to its file, a device or standard output. Returns and fails as
/// write_note_table does.
Result<app::TableCounts> write_table(const app::TableOptions& options, const notes::NoteFile& file,
                                     ModelSession& session, const app::TableWork& work,
                                     Progress& progress, const std::atomic<bool>& stop);

}  // namespace hippocrypt::cli
