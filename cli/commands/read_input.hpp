#pragma once
// Reads notes for commands on whose patients no guarantee rests, and prints doubts and losses as
// warnings.

#include <string>
#include <vector>

#include "notes/note_file.hpp"

namespace hippocrypt::cli {

/// Errors: those of read_notes.
Result<notes::NoteFile> read_input_notes(const std::string& path, notes::ReadOptions options);
/// Reads what a command's own --text names. Errors: those of read_texts.
Result<std::vector<std::string>> read_input_texts(const std::string& path,
                                                  notes::ReadOptions options);

}  // namespace hippocrypt::cli
