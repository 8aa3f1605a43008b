// hippocrypt extract: the facts of notes as a table.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <string>

#include "app/common/interrupt.hpp"
#include "app/inference/extraction/fact_table.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/text_output.hpp"
#include "notes/facts.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::cli {
namespace {

struct ExtractFlags {
  ModelOptions model;
  std::string input;
  notes::ReadOptions reading;
  std::vector<std::string> kinds{notes::fact_kinds.begin(), notes::fact_kinds.end()};
  std::string out = "-";
  std::string format = "csv";
  std::size_t batch = 32;
};

std::string summary(std::size_t notes, const ExtractionTotals& totals) {
  std::string text = fmt::format("{} notes, {} facts", notes, totals.facts);
  const auto add = [&](std::size_t count, const char* what) {
    if (count > 0) text += fmt::format("; {} {}", count, what);
  };
  add(totals.unplaced, "facts do not stand in their note (in_note: no)");
  add(totals.empty, "notes without facts");
  add(totals.divided, "notes read in parts, as they are longer than the model takes");
  add(totals.unanswered, "notes not read, as the model takes too few tokens");
  return text + '\n';
}

Status extract(const ExtractFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  const auto read = read_input_notes(flags.input, flags.reading);
  if (!read) return with_renamed_flag(read.error(), "kind");
  const notes::NoteFile& file = *read;
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress));
  HIPPOCRYPT_TRY(const auto finder,
                 FactFinder::create(*session, {.kinds = flags.kinds, .batch = flags.batch}));
  HIPPOCRYPT_TRY(TextOutput out, TextOutput::create(flags.out));
  if (flags.format == "csv" && !out.line(csv_fact_header)) return out.status();
  progress.begin("extract", file.notes.size());
  const FactFormat format = flags.format == "csv" ? FactFormat::csv : FactFormat::json_lines;
  ExtractionTotals totals;
  for (std::size_t done = 0; done < file.notes.size(); done += FactFinder::at_once) {
    const std::size_t count = std::min(FactFinder::at_once, file.notes.size() - done);
    HIPPOCRYPT_TRY(const auto rows,
                   fact_rows(std::span{file.notes}.subspan(done, count), file.report.has_patients,
                             format, *finder, progress, stop, totals));
    const Progress::Pause pause{progress};  // The rows may go to the same terminal.
    for (const std::string& row : rows) {
      if (!out.line(row)) return out.status();  // which is no error if the reader has had enough
    }
  }
  HIPPOCRYPT_TRY_VOID(out.commit());
  progress.end(fmt::format("{} notes", file.notes.size()));
  std::cerr << summary(file.notes.size(), totals);
  return {};
}

}  // namespace

void add_extract(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "extract", "Information extraction: drugs, diagnoses and more from notes as a table");
  auto& flags = set_work<ExtractFlags>(command, extract, exit_code);
  add_required(command, "notes", flags.input, "Notes in any format that `notes check` reads");
  add_model_flags(command, flags.model);
  command.add_option("--kind", flags.kinds,
                     "Type of fact to extract, one that the model was trained on; "
                     "repeatable; default: those of `synth --task extraction`");
  add_defaulted(command, "-o,--output,--out", flags.out, "File to write; -: standard output");
  add_choice(command, "--format", flags.format, "Format of the output", {"csv", "jsonl"});
  add_defaulted(command, "--batch", flags.batch, "Maximum number of notes per batch")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  add_note_flags(command, flags.reading);
  command.footer(
      "begin and end count characters of the note from 0. In CSV, a text that a spreadsheet would "
      "take\nfor a formula begins with an apostrophe.\n"
      "Example:\n"
      "  hippocrypt extract notes.csv --model data/extraction/model -o facts.csv \\\n"
      "    --adapter runs/extraction/adapter");
}

}  // namespace hippocrypt::cli
