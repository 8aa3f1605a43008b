#pragma once
// JSON objects, and the rows of tables with annotations, as records.

#include <cstddef>
#include <string_view>

#include "hippocrypt/result.hpp"
#include "notes/reading/annotations/record_marks.hpp"

namespace hippocrypt::notes {

/// Hands the records of one file to a source. Errors lack file and line: malformed (no JSON object,
/// a field given twice, no text), limit_exceeded, those of NoteSource::take.
class FieldRecords {
 public:
  explicit FieldRecords(NoteSource& source) : source_{&source}, marks_{source} {}

  /// Reads only the fields that the source knows a use for; others are passed over, at most 64
  /// levels deep. Missing values (null) are no fields.
  Status add_object(std::string_view json, std::size_t line);
  /// Takes all fields of a record. Rows that hold one word each wait for the end of their text.
  Status add(std::vector<JsonField> fields, std::size_t line);
  /// Takes the rows that wait; the last call.
  Status flush();

 private:
  Status take(std::vector<JsonField> fields, std::size_t line, bool has_marks);
  Status add_word(const std::vector<JsonField>& fields, std::size_t line);

  NoteSource* source_;
  RecordMarks marks_;
  std::vector<JsonField> words_;  // the IDs of those rows, and an open list for each other field
  std::size_t first_line_ = 0, last_line_ = 0;
  std::string last_id_;
  bool has_id_repeated_ = false;
};

}  // namespace hippocrypt::notes
