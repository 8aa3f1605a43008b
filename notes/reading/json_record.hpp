#pragma once
// One JSON object as a record.

#include <string_view>

#include "hippocrypt/result.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {

struct JsonRecord {
  Record record;
  bool has_number_as_patient = false;  ///< 1 or 1.0; the record has it as plain_id() writes it
  bool is_text_missing = false;        ///< a field for the text is there, but null
  std::string problem;  ///< why a field for the text could not be used, if one is there
};

/// Reads only the fields that `catalogue` knows a use for, without building a tree; others are
/// passed over, at most 64 levels deep. Missing values (null) are no fields. Errors: malformed (no
/// JSON object, a field given twice).
Result<JsonRecord> parse_record(std::string_view json, FieldCatalogue& catalogue);

}  // namespace hippocrypt::notes
