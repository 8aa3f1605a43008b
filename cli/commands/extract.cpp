// hippocrypt extract: the facts of notes as a table.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "app/common/interrupt.hpp"
#include "app/common/text_table.hpp"
#include "app/inference/extraction/fact_finder.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/text_output.hpp"
#include "notes/fact_place.hpp"
#include "notes/facts.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::cli {
namespace {

struct ExtractFlags {
  ModelFlags model;
  std::string input;
  notes::FieldNames fields;
  std::vector<std::string> kinds{notes::fact_kinds.begin(), notes::fact_kinds.end()};
  std::string out = "-";
  std::string format = "csv";
  std::size_t batch = 32;
};

/// One found fact as a row of a table.
struct FactRow {
  std::string patient, note;
  notes::Fact fact;
  std::optional<notes::TextPlace> place;  ///< in characters; nothing: the note does not hold it
};

/// Looks for the fact in the text of its note.
FactRow fact_row(std::string patient, std::string note, notes::Fact fact, std::string_view text) {
  auto place = notes::find_value(text, fact.value);
  if (place) {
    const std::size_t begin = display_width(text.substr(0, place->begin));
    place = {begin, begin + display_width(text.substr(place->begin, place->end - place->begin))};
  }
  return {std::move(patient), std::move(note), std::move(fact), place};
}

constexpr const char* csv_fact_header = "patient,note,kind,value,begin,end,in_note";

std::string csv_row(const FactRow& row) {
  const std::string place =
      row.place ? fmt::format("{},{},yes", row.place->begin, row.place->end) : ",,no";
  return fmt::format("{},{},{},{},{}", csv_text_cell(row.patient), csv_text_cell(row.note),
                     csv_text_cell(row.fact.kind), csv_text_cell(row.fact.value), place);
}

std::string json_row(const FactRow& row) {
  nlohmann::ordered_json json{
      {"patient", row.patient},          {"note", row.note}, {"kind", row.fact.kind},
      {"value", row.fact.value},         {"begin", nullptr}, {"end", nullptr},
      {"in_note", row.place.has_value()}};
  if (row.place) {
    json["begin"] = row.place->begin;
    json["end"] = row.place->end;
  }
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

struct ExtractionTotals {
  std::size_t facts = 0, unplaced = 0, empty = 0, divided = 0, unanswered = 0;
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

/// The rows of some notes. Errors: those of FactFinder::find.
Result<std::vector<std::string>> rows_of(std::span<const notes::Note> some, bool has_patients,
                                         const ExtractFlags& flags, FactFinder& finder,
                                         Progress& progress, const std::atomic<bool>& stop,
                                         ExtractionTotals& totals) {
  std::vector<FactQuestion> questions;
  for (const notes::Note& note : some) {
    questions.push_back({note.prompt.empty() ? whole_text(note) : question_of(note.prompt).text});
  }
  HIPPOCRYPT_TRY(const auto answers, finder.find(questions, progress, stop));
  std::vector<std::string> rows;
  for (std::size_t i = 0; i < some.size(); ++i) {
    totals.divided += answers[i].parts > 1 ? 1U : 0U;
    totals.unanswered += answers[i].parts == 0 ? 1U : 0U;
    totals.empty += answers[i].parts > 0 && answers[i].facts.empty() ? 1U : 0U;
    for (const notes::Fact& fact : answers[i].facts) {
      const FactRow row = fact_row(has_patients ? some[i].patient_id : "", some[i].note_id, fact,
                                   questions[i].text);
      ++totals.facts;
      totals.unplaced += row.place ? 0U : 1U;
      rows.push_back(flags.format == "csv" ? csv_row(row) : json_row(row));
    }
  }
  return rows;
}

Status extract(const ExtractFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  HIPPOCRYPT_TRY(const notes::NoteFile file, notes::read_notes(flags.input, flags.fields));
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress));
  HIPPOCRYPT_TRY(const auto finder,
                 FactFinder::create(*session, {.kinds = flags.kinds, .batch = flags.batch}));
  HIPPOCRYPT_TRY(TextOutput out, TextOutput::create(flags.out));
  if (flags.format == "csv" && !out.line(csv_fact_header)) return out.status();
  progress.begin("extract", file.notes.size());
  ExtractionTotals totals;
  for (std::size_t done = 0; done < file.notes.size(); done += FactFinder::at_once) {
    const std::size_t count = std::min(FactFinder::at_once, file.notes.size() - done);
    HIPPOCRYPT_TRY(const auto rows,
                   rows_of(std::span{file.notes}.subspan(done, count), file.report.has_patients,
                           flags, *finder, progress, stop, totals));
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
  CLI::App& command =
      *app.add_subcommand("extract", "Write the facts of notes as a table: drugs, diagnoses, ...");
  auto& flags = set_work<ExtractFlags>(command, extract, exit_code);
  add_required(command, "notes", flags.input, "Notes in any format that `notes check` reads");
  add_model_flags(command, flags.model);
  command.add_option("--text", flags.fields.text, "The field or column with the text");
  command.add_option("--patient", flags.fields.patient, "The one with the patient's id");
  command.add_option("--note", flags.fields.note, "The one with the note's id");
  command.add_option("--kind", flags.kinds,
                     "A kind of fact that the model was trained on; "
                     "repeatable; default: those of `synth --task extraction`");
  add_defaulted(command, "-o,--out", flags.out, "The file to write; -: standard output");
  add_choice(command, "--format", flags.format, "csv or jsonl", {"csv", "jsonl"});
  add_defaulted(command, "--batch", flags.batch, "Most notes in one pass")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  command.footer(
      "begin and end count characters of the note from 0. In CSV, a text that a spreadsheet would "
      "take\nfor a formula begins with an apostrophe.\n"
      "Example:\n"
      "  hippocrypt extract notes.csv --model data/extraction/model --adapter "
      "runs/extraction/adapter -o facts.csv");
}

}  // namespace hippocrypt::cli
