#pragma once
// What the fields of a record say: a text, a prompt with its completion, or a conversation.

#include "hippocrypt/result.hpp"
#include "task/notes/note.hpp"
#include "task/notes/reading/fields.hpp"

namespace hippocrypt::notes {

class NoteSource;
struct Record;

/// Sets the text, the prompt, the turns and the annotations of `note`, from the fields that
/// `choice` names for a text's parts and for `system`, `history` and `label`. Their values are
/// moved out of `record`. A record without anything to learn gives a blank text, or turns without
/// an answer. Returns false for a record that it has left out and counted for another reason.
/// Errors: malformed (a history or spans that cannot be read).
Result<bool> compose_chat(const FieldChoice& choice, Record& record, Note& note,
                          NoteSource& source);

/// Leaves out what follows the last learned answer, if there is one. Returns the number of turns.
std::size_t drop_closing_turns(std::vector<Turn>& turns);

/// Returns whether the records are rows of cells, for which compose_chat calls read_nested_pair.
inline bool has_cells(NoteFormat format) {
  return format == NoteFormat::table || format == NoteFormat::workbook;
}

/// Makes one conversation of a prompt and its completion if either is a list of messages. Only the
/// record's values from `first_nested` on may be JSON. Errors: malformed.
Status read_nested_pair(const FieldChoice& choice, std::size_t first_nested, Record& record,
                        NoteSource& source);

}  // namespace hippocrypt::notes
