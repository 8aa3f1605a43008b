#pragma once
// A reader for each format. Each hands its records to a NoteSource, fills its part of the report
// and names file and line in every error. file_formats.cpp picks one for each file and sets
// report.format. The files of a folder go into one NoteSource, so readers add to its counts.
// clinical_readers.hpp has those of health formats and annotations.

#include <string_view>

#include "task/notes/reading/input_file.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::notes {

class NoteSource;

// These read a file that stands at its start. Errors: those of read_notes.
Status read_json_notes(TextFile& file, NoteSource& source);
Status read_table_notes(TextFile& file, NoteSource& source);
Status read_workbook_notes(const InputFile& file, NoteSource& source);

/// Whether the file begins with a JSON object in a line of its own that has its text where the
/// project's own files have it. True also where that cannot be told.
bool has_own_fields(const TextFile& file);
/// Whether the file is a table whose columns are known.
bool is_note_table(TextFile& file);
/// Returns whether a file with the content `text` is JSON or such a table, and so no single text.
bool holds_many_notes(TextFile& file, std::string_view text);

}  // namespace hippocrypt::notes
