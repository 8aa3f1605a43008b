#pragma once
// The annotations of a task in Label Studio's exports (https://labelstud.io/guide/task_format).

#include <string_view>

#include "clinical/annotations/attribute_meanings.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

class NoteSource;

inline constexpr Finding skipped_tasks{
    .key = "skipped_by_annotator",
    .words = "left out, as an annotator skipped or rejected them",
    .is_loss = true,
    .changes_reading = true};

/// Reads the list "annotations" of a task in the format JSON. Regions become mentions, choices for
/// a region its attributes, and other choices labels. ReadOptions::label restricts
/// regions and labels to that from_name, and `is_control_found` is set if it occurs. Returns false
/// if all annotations were cancelled. Errors: malformed, unsupported (regions that are not in plain
/// text).
Result<bool> read_task_annotations(std::string_view list, bool& is_control_found, Marks& marks,
                                   NoteSource& source);

/// The format JSON-MIN does not say to which region a choice belongs. Errors: unsupported (the
/// field may say that a mention is negated or the like).
Status refuse_choices_without_region(const JsonField& field, const AttributeMeanings& meanings);

/// With valueType="url", an export has only the address of each text. Errors: unsupported.
Status refuse_linked_text(const std::string& text);

}  // namespace hippocrypt::notes
