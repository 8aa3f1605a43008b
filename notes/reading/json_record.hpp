#pragma once
// One JSON object as a record.

#include <cstddef>
#include <string_view>

#include "hippocrypt/result.hpp"
#include "notes/reading/annotations/record_marks.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// Hands the objects of one file to a NoteSource.
class JsonRecordReader {
 public:
  explicit JsonRecordReader(NoteSource& source) : source_{&source}, marks_{source} {}

  /// Reads only the fields that the source knows a use for; others are passed over, at most 64
  /// levels deep. Missing values (null) are no fields. The error lacks file and line. Errors:
  /// malformed (no JSON object, a field given twice, no text), those of NoteSource::take.
  Status take(std::string_view json, std::size_t line);

 private:
  NoteSource* source_;
  RecordMarks marks_;
};

}  // namespace hippocrypt::notes
