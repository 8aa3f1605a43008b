#include "cli/commands/read_input.hpp"

#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "notes/report_warnings.hpp"

namespace hippocrypt::cli {

Result<notes::NoteFile> read_input_notes(const std::string& path, notes::ReadOptions options) {
  options.needs_patients = false;
  auto file = notes::read_notes(path, options);
  if (file) print_notices(notes::reading_warnings(file->report, path));
  return file;
}

Result<std::vector<std::string>> read_input_texts(const std::string& path,
                                                  notes::ReadOptions options) {
  options.needs_patients = false;
  std::vector<Notice> warnings;
  auto texts = notes::read_texts(path, &warnings, options);
  if (!texts) return with_renamed_flag(texts.error(), "text");
  print_notices(warnings);
  return texts;
}

}  // namespace hippocrypt::cli
