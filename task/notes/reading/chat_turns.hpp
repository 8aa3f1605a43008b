#pragma once
// Cleans a conversation once, so that training, scoring and generation see the same turns.

#include "task/notes/note.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

/// Leaves out empty turns, and the answer to an empty question. For a task that writes answers, it
/// joins a speaker's neighbouring turns, because chat templates need alternating speakers.
void clean_turns(std::vector<Turn>& turns, const ReadOptions& options, NoteFileReport& report);

/// Leaves out what follows the last learned answer, if there is one. Returns the number of turns.
std::size_t drop_closing_turns(std::vector<Turn>& turns);

}  // namespace hippocrypt::notes
