#pragma once
// JSON objects, and the rows of tables with annotations, as records.

#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/reading/clinical_readers.hpp"

namespace hippocrypt::notes {

/// Moves the fields with annotations into `marks`, and returns false if the record is left out.
/// `is_task` says that the record has its text under "data", as Label Studio's tasks do.
using ReadMarks = std::function<Result<bool>(std::vector<JsonField>&, bool is_task, Marks& marks)>;

/// Hands one record to the source. Errors: those of FieldRecords and `read_marks`.
Status take_fields(std::vector<JsonField> fields, std::size_t line, NoteSource& source,
                   const ReadMarks& read_marks = {});

/// Hands the records of one file to a source. Errors lack file and line: malformed (no JSON object,
/// a field given twice, no text), limit_exceeded, those of NoteSource::take.
class FieldRecords {
 public:
  explicit FieldRecords(NoteSource& source)
      : source_{&source}, annotated_{AnnotatedRecords::create(source)} {}

  /// Reads only the fields that the source knows a use for; others are passed over, at most 64
  /// levels deep. Missing values (null) are no fields.
  Status add_object(std::string_view json, std::size_t line);
  /// Takes the rows that wait for the end of their text; the last call.
  Status flush() { return annotated_->flush(); }

 private:
  NoteSource* source_;
  std::unique_ptr<AnnotatedRecords> annotated_;
};

}  // namespace hippocrypt::notes
