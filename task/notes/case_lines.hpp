#pragma once
// Writes notes with their cases, so that they are read back without their label file.

#include <filesystem>
#include <string>
#include <string_view>
#include <unordered_map>

#include "task/notes/note_file.hpp"

namespace hippocrypt::notes {

inline constexpr std::string_view written_case_field = "coded_case";

/// Prints the lines of one file. A case is named after its first note, because its own ID may be an
/// accession number or a date.
class CaseLines {
 public:
  /// `cases` must outlive this.
  explicit CaseLines(const CaseReport& cases) : cases_{cases} {}

  /// Errors: those of print_note_line.
  Result<std::string> print(const Note& note);

 private:
  const CaseReport& cases_;
  std::unordered_map<std::string, std::string> ids_;  // by case_key
};

/// Writes as write_notes does, and also keeps the names of the fields and of the cases' column.
Status write_note_file(const std::filesystem::path& path, const NoteFile& file);

}  // namespace hippocrypt::notes
