// Writes the table of a task's predictions for a command.

#include <filesystem>

#include <iostream>
#include "cli/commands/open_session.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/text_output.hpp"

namespace hippocrypt::cli {
namespace {

/// Writes to a file, a device or standard output.
Result<task::TableCounts> write_table(const app::TableOptions& options, const notes::NoteFile& file,
                                      ModelSession& session, const task::TableWork& work,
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

}  // namespace

void add_table_flags(CLI::App& command, app::TableOptions& options) {
  add_required(command, "notes", options.input, "Notes in any format that `notes check` reads");
  add_defaulted(command, "-o,--output,--out", options.out, "File to write; -: standard output");
  add_choice(command, "--format", options.format, "Format of the output", {"csv", "jsonl"});
  add_repeatable(command, "--keep", options.reading.kept_fields,
                 "Column of the notes to copy into every row; repeatable")
      ->type_name("COLUMN");
  command.add_flag("--restart", options.restart,
                   "Discard an unfinished output instead of continuing it");
  add_defaulted(command, "--batch", options.batch,
                "Maximum number of windows per batch; an encoder takes one batch per thread")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  add_note_flags(command, options.reading);
}

Status write_task_table(const TableFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  const task::TaskType& type = task::type_of(flags.request.flags);
  notes::ReadOptions reading = flags.table.reading;
  reading.is_verbatim = true;
  const auto file = read_input_notes(flags.table.input, reading);
  if (!file) return type.has_key("kinds") ? with_renamed_flag(file.error(), "kind") : file.error();
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress, ModelUse::task));
  HIPPOCRYPT_TRY(const task::Task* task, task::task_for(*session, flags.request.flags));
  task::Request request = flags.request;
  request.batch = flags.table.batch;
  task::TableInput input{*file, progress, stop, reading.kept_fields.size(), flags.per};
  input.has_adapter = !flags.model.adapter.empty() || !flags.model.run.empty();
  HIPPOCRYPT_TRY(const auto work, task->table(*session, request, input));
  HIPPOCRYPT_TRY(const auto counts,
                 write_table(flags.table, *file, *session, work, progress, stop));
  if (!counts.empty()) std::cerr << work.summary(counts);
  return {};
}

}  // namespace hippocrypt::cli
