#pragma once
// The flags that say how notes are read, which every command that reads notes takes.

#include <CLI/CLI.hpp>
#include <string_view>

#include "hippocrypt/result.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::cli {

/// Adds a flag for each option. Call it after the command's own flags: where one of those has the
/// name already, as --text may, the reading option is called --notes-text.
void add_note_flags(CLI::App& command, notes::ReadOptions& options);

/// Adds --encoding for other files than notes, such as lists of terms. If add_note_flags follows,
/// the flag serves both.
void add_encoding_flag(CLI::App& command, std::string& encoding);

/// Returns a reader's error for such a command, with "--notes-text" in place of the `flag` "text".
Error with_renamed_flag(Error error, std::string_view flag);

}  // namespace hippocrypt::cli
