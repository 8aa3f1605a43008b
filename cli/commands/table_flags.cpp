// Writes the table of a task's predictions for a command.

#include <fmt/format.h>

#include <filesystem>
#include <iostream>

#include "app/inference/scoring/heldout_scores.hpp"
#include "app/inference/session/trained_columns.hpp"
#include "app/inference/tables/table_checks.hpp"
#include "base/file.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/standard_output.hpp"
#include "cli/support/text_output.hpp"
#include "clinical/pipeline/term_tally.hpp"
#include "task/notes/report_warnings.hpp"
#include "task/notes/suggestions.hpp"
#include "task/notes/verbatim.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::cli {
namespace {

bool is_table_file(const std::string& path) {
  std::error_code failure;
  return path != "-" && path != "/dev/stdout" && !std::filesystem::is_other(path, failure);
}

/// Says what the summary of the task does not: which notes were chosen, and what to do next.
void print_table_advice(const app::TableOptions& options, TableCounts counts) {
  if (options.min_uncertainty) {
    std::cerr << fmt::format(
        "{} notes have an uncertainty of at least {}; the other {} are left out\n",
        counts["items"] - counts["certain"], *options.min_uncertainty, counts["certain"]);
  }
  if (counts["open"] + counts["checks"] > 0)
    std::cerr << "next: review them in `hippocrypt console`, or see `hippocrypt review --help`\n";
  const std::string companion = companion_path(options).string();
  if (!options.state.empty()) {
    std::cerr << fmt::format("next: delete the rows of the notes in {}, then load {}\n", companion,
                             options.out);
  } else if (options.format == "label-studio" && is_table_file(options.out)) {
    std::cerr << fmt::format(
        "next: create a project with the labeling interface in {}, and import {}\n", companion,
        options.out);
  } else if (options.format == "doccano" || options.format == "brat") {
    std::cerr << fmt::format(
        "next: correct each note and delete its mark {}; training leaves out the notes that still "
        "have it\n",
        notes::unreviewed_mark);
  }
}

/// Writes to a file, a device or standard output.
Result<TableCounts> write_table(const app::TableOptions& options, const notes::NoteStream& file,
                                const Pipeline& pipeline, Progress& progress,
                                const std::atomic<bool>& stop) {
  const std::string path = options.out == "/dev/stdout" ? "-" : options.out;
  if (is_table_file(path)) {
    return write_note_table(options, file, pipeline, {}, progress, stop);
  }
  HIPPOCRYPT_TRY(TextOutput out, TextOutput::create(path));
  const auto print = [&](const std::string& text) -> Result<bool> {
    const Progress::Pause pause{progress};  // The rows may go to the same terminal.
    if (text.empty() || out.line(text.substr(0, text.size() - 1))) return true;
    HIPPOCRYPT_TRY_VOID(out.status());
    return false;
  };
  return write_note_table(options, file, pipeline, print, progress, stop);
}

/// Reads all notes, and then writes what the tally has counted.
Status write_new_terms(const app::TableOptions& options, const notes::NoteStream& file,
                       const Pipeline& pipeline, const TermTally& tally, Progress& progress) {
  if (!pipeline.models().session() || !pipeline.models().has_terms() || !options.state.empty() ||
      !notes::is_among({"", "csv"}, format_in_name(options.out))) {
    return Error{Errc::invalid_config,
                 "--format new-terms writes as CSV what a model adds to its list; name a run of "
                 "`init --terms` with --run, and leave out --state"};
  }
  const auto discard = [](const std::string&) -> Result<bool> { return true; };
  HIPPOCRYPT_TRY_VOID(
      write_note_table(options, file, pipeline, discard, progress, interrupt_flag()));
  const std::string text = tally.new_terms(pipeline.models().row_mark());
  if (is_table_file(options.out)) {
    HIPPOCRYPT_TRY_VOID(write_file_atomically(options.out, as_bytes(text), Readers::owner));
  } else {
    HIPPOCRYPT_TRY(TextOutput out,
                   TextOutput::create(options.out == "/dev/stdout" ? "-" : options.out));
    out.line(text.substr(0, text.size() - 1));
    HIPPOCRYPT_TRY_VOID(out.status());
  }
  std::cerr << fmt::format(
      "{} new terms; they quote the notes, so keep the table in the hospital\n"
      "next: delete the wrong rows, and give the table to `extract` as --terms\n",
      std::ranges::count(text, '\n') - 1);
  return {};
}

}  // namespace

void add_output_flags(CLI::App& command, app::TableOptions& options) {
  allow_standard_output(
      add_defaulted(command, "-o,--output,--out", options.out, "File to write; -: standard output"),
      Messages::are_kept_apart_by_command);
  add_repeatable(command, "--keep", options.reading.kept_fields,
                 "Column of the notes to copy into every row; repeatable")
      ->type_name("COLUMN");
  command.add_flag("--restart", options.restart,
                   "Discard an unfinished output instead of continuing it");
  command
      .add_option(
          "--state", options.state,
          "File that remembers processed notes, so that only new and changed ones are written")
      ->type_name("FILE");
}

void add_table_flags(CLI::App& command, app::TableOptions& options) {
  add_required(command, "notes", options.input, "Notes in any format that `notes check` reads");
  add_output_flags(command, options);
  command
      .add_option("--format", options.format,
                  "csv, tsv, jsonl or json; omop for NOTE_NLP; label-studio, doccano or brat for "
                  "suggestions to "
                  "annotators; new-terms for what a model adds to its list; default: by the "
                  "output's name, or else csv")
      ->check(CLI::IsMember(
          {"csv", "tsv", "jsonl", "json", "omop", "label-studio", "doccano", "brat", "new-terms"}))
      ->type_name("NAME");
  add_defaulted(command, "--first-id", options.first_id, "Lowest note_nlp_id, with --format omop")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 62));
  command
      .add_option(
          "--min-uncertainty", options.min_uncertainty,
          "Write only notes whose least certain result has a confidence of at most 1 minus this")
      ->type_name("FRACTION")
      ->check(CLI::Range(0.0, 1.0));
  add_defaulted(command, "--batch", options.batch,
                "Maximum number of windows per batch; an encoder takes one batch per thread")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  add_note_flags(command, options.reading);
}

Status write_task_table(const TableFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  const task::TaskType& type = task::type_of(flags.request.flags);
  app::TableOptions table = flags.table;
  while (table.format == "brat" && table.out.size() > 1 && table.out.ends_with('/'))
    table.out.pop_back();
  const bool lists_new_terms = table.format == "new-terms";
  if (lists_new_terms) table.format = "csv";
  print_notices(fit_table_to_model(flags.model, table));
  HIPPOCRYPT_TRY_VOID(check_table_options(table, type, is_table_file(table.out)));
  notes::ReadOptions reading = notes::verbatim_reading(table.reading);
  app::read_for_base_model(flags.model, flags.request.flags, reading);
  if (table.format == "omop" && reading.markup.empty()) reading.markup = "keep";
  Progress progress{std::cerr, Progress::for_stderr()};
  progress.show({"reading the notes"});
  const auto file = notes::NoteStream::open(table.input, reading, stop);
  progress.hide();
  if (!file) return type.has_key("kinds") ? with_renamed_flag(file.error(), "kind") : file.error();
  print_notices(notes::reading_warnings(file->report(), table.input));
  task::Request request = flags.request;
  request.batch = flags.table.batch;
  request.remembers_windows = true;
  // A trained head's own threshold would hide the mentions about which it is least certain.
  if (table.min_uncertainty && type.has_key("kinds") && !request.threshold)
    request.threshold = task::forced_fact_confidence;
  HIPPOCRYPT_TRY(auto models, open_models(flags.model, progress, request.flags.kinds));
  HIPPOCRYPT_TRY_VOID(
      add_triage(table.review, request, table.per == "case", models, progress, stop));
  HIPPOCRYPT_TRY(const auto pipeline, Pipeline::create(models, request, stop, file->first_batch()));
  TermTally tally;
  if (models.has_terms())
    table.on_result = [&tally](const NoteResult& one) { tally.add(*one.note, one.mentions); };
  if (lists_new_terms) return write_new_terms(table, *file, pipeline, tally, progress);
  HIPPOCRYPT_TRY(const auto counts, write_table(table, *file, pipeline, progress, stop));
  if (counts.empty()) return {};
  std::cerr << table_summary(pipeline, table.per, counts);
  if (models.has_terms()) std::cerr << tally.summary();
  print_table_advice(table, counts);
  return {};
}

}  // namespace hippocrypt::cli
