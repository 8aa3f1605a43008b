#pragma once
// Reads notes for commands on whose patients no guarantee rests, and prints doubts and losses as
// warnings.

#include <string>
#include <vector>

#include "privacy/statement/model_history.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::cli {

/// Errors: those of read_notes.
Result<notes::NoteFile> read_input_notes(const std::string& path, notes::ReadOptions options);
/// Reads what a command's own --text names. Errors: those of read_texts.
Result<std::vector<std::string>> read_input_texts(const std::string& path,
                                                  notes::ReadOptions options,
                                                  const notes::InspectNotes& inspect = {});

/// Adds what a model inherits from notes that `command` learns without noise. Notes that a privacy
/// account knows make it not private. Errors: io, malformed.
Status add_origins(const char* command, const std::string& path, const notes::NoteFile& file,
                   privacy::ModelHistory& history);

}  // namespace hippocrypt::cli
