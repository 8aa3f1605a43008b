#pragma once
// Fields and cells that hold a document's spans or labels, as doccano, spaCy, Prodigy, Label
// Studio's JSON-MIN and our own files write them.

#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/note_report.hpp"
#include "notes/reading/annotations/attribute_meanings.hpp"
#include "notes/reading/annotations/marks.hpp"

namespace hippocrypt::notes {

/// Adds the mentions of a list of triples [start, end, kind], or of objects with offsets. Returns
/// false if `json` does not begin as such a list. Errors: malformed (a later entry is no span).
Result<bool> read_spans(std::string_view json, const AttributeMeanings& meanings, Marks& marks);

/// Adds a word, a number, a list of them, or the keys of an object whose values are 1 or true. A
/// list is JSON, or has ';', '|' or ',' between its entries.
/// Other values are no error, and `report` counts them.
void read_labels(std::string_view value, Marks& marks, NoteFileReport& report);

/// Adds the spans or the labels of a cell, in which a list may also be written as in Python.
/// Errors: those of read_spans.
Status read_label_cell(std::string_view cell, const AttributeMeanings& meanings, Marks& marks,
                       NoteFileReport& report);

/// Returns the labels of a cell that holds no spans.
std::vector<std::string> labels_in_cell(std::string_view cell, NoteFileReport& report);

}  // namespace hippocrypt::notes
