// Records that mark one phrase of their text by quoting it, as NegEx's test kit does.
#pragma once

#include <vector>

#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

class NoteSource;

// Moves the phrase of such a record into `marks`, with its kind and attributes. Returns false if
// the record is left out, which is counted.
bool read_marked_phrase(std::vector<JsonField>& fields, Marks& marks, NoteSource& source);

}  // namespace hippocrypt::notes
