#pragma once
// The words that databases, spreadsheets, R and pandas write for a missing value.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/note_report.hpp"

namespace hippocrypt::notes {

/// Each kind of value has the markers of the kinds before it, and more.
enum class ValueKind : std::uint8_t {
  part,  ///< a completion, a label or a row of a note, where "None" and "NA" say something
  text,  ///< a whole note
  id,    ///< "unknown" and "-" identify nobody either
};

bool is_null_marker(std::string_view value, ValueKind kind);

/// Empties values that are null markers, and tells the summary about them.
class NullMarkers {
 public:
  void clear(std::string& value, ValueKind kind);
  void add_to(NoteFileReport& report) const;

 private:
  std::size_t count_ = 0;
  std::vector<std::string> spellings_;
};

}  // namespace hippocrypt::notes
