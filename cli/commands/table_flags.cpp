#include "cli/commands/table_flags.hpp"

#include <filesystem>

#include "cli/commands/read_input.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/text_output.hpp"

namespace hippocrypt::cli {

void add_table_flags(CLI::App& command, app::TableOptions& options) {
  add_required(command, "notes", options.input, "Notes in any format that `notes check` reads");
  add_defaulted(command, "-o,--output,--out", options.out, "File to write; -: standard output");
  add_choice(command, "--format", options.format, "Format of the output", {"csv", "jsonl"});
  add_repeatable(command, "--keep", options.reading.kept_fields,
                 "Column of the notes to copy into every row; repeatable")
      ->type_name("COLUMN");
  command.add_flag("--restart", options.restart,
                   "Discard an unfinished output instead of continuing it");
  add_defaulted(command, "--batch", options.batch, "Maximum number of windows per batch")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  add_note_flags(command, options.reading);
}

Result<notes::NoteFile> read_table_notes(const app::TableOptions& options) {
  notes::ReadOptions reading = options.reading;
  reading.is_verbatim = true;
  return read_input_notes(options.input, reading);
}

Result<app::TableCounts> write_table(const app::TableOptions& options, const notes::NoteFile& file,
                                     ModelSession& session, const app::TableWork& work,
                                     Progress& progress, const std::atomic<bool>& stop) {
  const std::string path = options.out == "/dev/stdout" ? "-" : options.out;
  std::error_code failure;
  if (path != "-" && !std::filesystem::is_other(path, failure)) {
    return write_note_table(options, file, session, work, {}, progress, stop);
  }
  HIPPOCRYPT_TRY(TextOutput out, TextOutput::create(path));
  const auto print = [&](const std::string& text) -> Result<bool> {
    const Progress::Pause pause{progress};  // The rows may go to the same terminal.
    if (text.empty() || out.line(text.substr(0, text.size() - 1))) return true;
    HIPPOCRYPT_TRY_VOID(out.status());
    return false;
  };
  return write_note_table(options, file, session, work, print, progress, stop);
}

}  // namespace hippocrypt::cli
