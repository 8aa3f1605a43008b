#pragma once
// The fields of a JSON record, or the cells of a row, that annotation tools add to a text.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// Reads the records of one file in their order.
class RecordMarks {
 public:
  explicit RecordMarks(NoteSource& source) : source_{&source} {}

  /// Moves the fields with annotations from `fields` into `marks`. `is_task` says that the record
  /// has its text under "data", as Label Studio's tasks do. Returns false if the record is left
  /// out, which is counted. Errors: malformed, unsupported.
  Result<bool> read(std::vector<JsonField>& fields, bool is_task, Marks& marks);
  FieldRole role_of(const JsonField& field) const;

 private:
  Result<bool> read_task(std::vector<JsonField>& fields, Marks& marks);
  Result<bool> read_flat_task(std::vector<JsonField>& fields, Marks& marks);
  /// Returns whether the field has been used. Errors: malformed.
  Result<bool> read_field(const JsonField& field, bool may_hold_spans, Marks& marks);
  Status read_fields(std::vector<JsonField>& fields, bool is_flat_task, Marks& marks);
  Status read_tokens(std::vector<JsonField>& fields, Marks& marks);
  Status read_row_span(std::vector<JsonField>& fields, Marks& marks);
  void read_class_columns(std::vector<JsonField>& fields, Marks& marks);
  Result<bool> read_lists(std::vector<JsonField>& fields, bool is_task, Marks& marks);
  bool has_role(const JsonField& field) const;

  NoteSource* source_;
  mutable std::map<std::string, FieldRole> roles_;
  std::string last_task_, last_annotation_;  // their ids in JSON-MIN
};

}  // namespace hippocrypt::notes
