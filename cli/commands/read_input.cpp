#include "cli/commands/read_input.hpp"

#include "app/inference/session/model_origin.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "federation/client/state/known_notes.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::cli {

Result<notes::NoteFile> read_input_notes(const std::string& path, notes::ReadOptions options) {
  options.needs_patients = false;
  auto file = notes::read_notes(path, options);
  if (file) print_notices(notes::reading_warnings(file->report, path));
  return file;
}

Result<std::vector<std::string>> read_input_texts(const std::string& path,
                                                  notes::ReadOptions options,
                                                  const notes::InspectNotes& inspect) {
  options.needs_patients = false;
  std::vector<Notice> warnings;
  auto texts = notes::read_texts(path, &warnings, options, inspect);
  if (!texts) return with_renamed_flag(texts.error(), "text");
  print_notices(warnings);
  return texts;
}

Status add_origins(const char* command, const std::string& path, const notes::NoteFile& file,
                   privacy::ModelHistory& history) {
  history.depend_on(inherited_history(app::models_of_marks(file.report.origins, path)));
  HIPPOCRYPT_TRY(const auto marker, privacy::NotesMarker::read(path));
  HIPPOCRYPT_TRY(const auto account, federation::account_of_notes(file.notes));
  if (!marker && !account && !notes::has_account_mark(file.report.origins)) return {};
  print_notice(Notice::warning(
      "no_noise", privacy::clause("no_noise", path + " belongs to a privacy account").text));
  history.add({command, "patient", "run"});
  return {};
}

}  // namespace hippocrypt::cli
