// hippocrypt extract: the facts of notes as a table.

#include <iostream>
#include <string>

#include "app/common/interrupt.hpp"
#include "app/inference/extraction/fact_table.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/commands/table_flags.hpp"
#include "cli/support/note_flags.hpp"

namespace hippocrypt::cli {
namespace {

struct ExtractFlags {
  ModelOptions model;
  TableOptions table;
  std::vector<std::string> kinds;
  std::uint32_t window = 0;
  double threshold = 0.0;
  bool is_free = false;
};

Status extract(const ExtractFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  const auto file = read_table_notes(flags.table);
  if (!file) return with_renamed_flag(file.error(), "kind");
  print_warnings(offset_warnings(file->report));
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress));
  HIPPOCRYPT_TRY(const notes::Task task, extraction_task(*session, flags.kinds, flags.window));
  const bool has_adapter = !flags.model.adapter.empty() || !flags.model.run.empty();
  if (has_adapter && flags.kinds.empty() && session->task().kinds.empty()) {
    print_warnings(
        {"the adapter does not record its kinds of fact, so those of the synthetic notes are "
         "asked for; if it was trained on others, name each with --kind"});
  }
  const FactTableOptions options{{task, flags.table.batch, flags.is_free},
                                 flags.threshold,
                                 flags.table.reading.kept_fields.size()};
  HIPPOCRYPT_TRY(const auto work, fact_table_work(*file, *session, options, progress, stop));
  HIPPOCRYPT_TRY(const auto counts,
                 write_table(flags.table, *file, *session, work, progress, stop));
  if (!counts.empty()) std::cerr << fact_table_summary(counts);
  return {};
}

}  // namespace

void add_extract(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "extract", "Information extraction: drugs, diagnoses and more from notes as a table");
  auto& flags = set_work<ExtractFlags>(command, extract, exit_code);
  add_model_flags(command, flags.model);
  command.add_option("--kind", flags.kinds,
                     "Kind of fact to extract; repeatable; default: the adapter's, or else those "
                     "of `synth --task extraction`");
  add_defaulted(command, "--threshold", flags.threshold, "Lowest confidence of a fact to write")
      ->check(CLI::Range(0.0, 1.0));
  command.add_flag("--free", flags.is_free, "Allow values that are not spans of the note");
  command
      .add_option("--window", flags.window, "Tokens of a note per prompt; default: the adapter's")
      ->check(CLI::PositiveNumber);
  add_table_flags(command, flags.table);
  command.footer(
      "Each row is one mention; begin and end count characters of the note from 0. In CSV, a text\n"
      "that a spreadsheet would take for a formula begins with an apostrophe. After an\n"
      "interruption, the same command continues its output file.\n"
      "Example:\n"
      "  hippocrypt extract notes.csv --run extraction --keep ward -o facts.csv");
}

}  // namespace hippocrypt::cli
