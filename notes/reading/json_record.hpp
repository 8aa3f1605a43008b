#pragma once
// One JSON object as a record.

#include <cstddef>
#include <string_view>

#include "hippocrypt/result.hpp"
#include "notes/reading/annotations/record_marks.hpp"

namespace hippocrypt::notes {

/// Hands an object to `source`; `record_marks` serves all objects of its file. Reads only the
/// fields that the source knows a use for; others are passed over, at most 64 levels deep. Missing
/// values (null) are no fields. The error lacks file and line. Errors: malformed (no JSON object, a
/// field given twice, no text), those of NoteSource::take.
Status take_json_record(std::string_view json, std::size_t line, RecordMarks& record_marks,
                        NoteSource& source);

}  // namespace hippocrypt::notes
