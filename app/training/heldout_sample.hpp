#pragma once
// Chooses the held-out notes on which a finished run measures its task.

#include <cstddef>
#include <span>
#include <vector>

#include "federation/client/data/run_notes.hpp"
#include "model/tokenizer/tokenizer.hpp"
#include "notes/note.hpp"

namespace hippocrypt::app {

/// Returns held-out notes of these hospitals that have an answer to config.task: about 8,000 tokens
/// of documents, and up to 24,000 where that takes 30 notes. Every patient gives one note before
/// any gives a second, in an order that depends only on the IDs. Errors: those of
/// RunNotes::heldout and the tokenizer.
Result<std::vector<notes::Note>> sample_heldout_notes(federation::RunNotes& notes,
                                                      std::span<const std::size_t> hospitals,
                                                      const model::Tokenizer& tokenizer);

}  // namespace hippocrypt::app
