#pragma once
// The fields of a JSON record that annotation tools add to a text.

#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/reading/annotations/marks.hpp"
#include "notes/reading/json_fields.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// Returns whether annotation tools use a field of this name, other than "label" and "labels".
bool is_annotation_field(std::string_view name);

/// Returns whether a record may be in Label Studio's JSON-MIN, where any field may hold spans.
bool may_be_flat_task(std::string_view json);

/// Reads the records of one file in their order.
class RecordMarks {
 public:
  explicit RecordMarks(NoteSource& source) : source_{&source} {}

  /// Moves the fields with annotations from `fields` into `marks`. `is_task` says that the record
  /// has its text under "data", as Label Studio's tasks do. Returns false if the record is left
  /// out, which is counted. Errors: malformed, unsupported.
  Result<bool> read(std::vector<JsonField>& fields, bool is_task, Marks& marks);

 private:
  Result<bool> read_task(std::vector<JsonField>& fields, Marks& marks);
  Result<bool> read_flat_task(std::vector<JsonField>& fields, Marks& marks);
  /// Returns whether the field has been used. Errors: malformed.
  Result<bool> read_field(const JsonField& field, bool may_hold_spans, Marks& marks);
  Status read_fields(std::vector<JsonField>& fields, bool is_flat_task, Marks& marks);
  bool has_role(const JsonField& field) const;

  NoteSource* source_;
  std::string last_task_, last_annotation_;  // their ids in JSON-MIN
};

}  // namespace hippocrypt::notes
