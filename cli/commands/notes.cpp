// hippocrypt notes: what a file of notes holds, and the same notes as JSON Lines.

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "app/inference/writers/table_format.hpp"
#include "base/utf8.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/output.hpp"
#include "cli/support/standard_output.hpp"
#include "federation/common/federation_config.hpp"
#include "task/notes/case_lines.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/report_warnings.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::cli {
namespace {

struct NotesFlags {
  std::string input;
  notes::ReadOptions fields;
  std::string out;
  bool examples = false;
  bool json = false;
};

/// Notes that a training would cut if it were not told otherwise. An estimate: how many tokens a
/// text has depends on the model.
std::size_t count_long(const notes::NoteFile& file) {
  constexpr std::size_t bytes_of_a_token = 4;
  const std::size_t most = bytes_of_a_token * federation::TrainingConfig{}.max_note_tokens;
  return static_cast<std::size_t>(
      std::count_if(file.notes.begin(), file.notes.end(),
                    [most](const notes::Note& note) { return surveyed_bytes(note) > most; }));
}

nlohmann::ordered_json cases_json(const notes::NoteFile& file) {
  const notes::CaseReport& cases = file.report.cases;
  return {{"case", cases.case_field},
          {"keys", cases.keys},
          {"cases", cases.cases},
          {"uncoded", cases.uncoded},
          {"rows", cases.rows},
          {"rows_without_note", cases.rows_without_note},
          {"notes_without_row", cases.notes_without_row},
          {"fields", count_fields(file)}};
}

nlohmann::ordered_json summary_json(const NotesFlags& flags, const notes::NoteFile& file) {
  const notes::NoteFileReport& report = file.report;
  const auto name = [](const std::string& field) {
    return field.empty() ? nlohmann::ordered_json{} : nlohmann::ordered_json(field);
  };
  auto findings = nlohmann::ordered_json::object();
  for (const auto& [finding, count] : report.findings) findings[std::string{finding.key}] = count;
  std::vector<std::string> ignored = report.ignored;
  ignored.insert(ignored.end(), report.ignored_files.begin(), report.ignored_files.end());
  nlohmann::ordered_json json{
      {"path", flags.input},
      {"format", to_string(report.format)},
      {"container", name(report.container)},
      {"separator", report.separator == '\0' ? std::string{} : std::string{report.separator}},
      {"encoding", report.encoding},
      {"fields",
       {{"text", name(report.fields.text)},
        {"patient", name(report.fields.patient)},
        {"note", name(report.fields.note)},
        {"split", name(report.fields.split)},
        {"line", name(report.fields.line)},
        {"label", name(report.fields.label)}}},
      {"ignored", ignored},
      {"names_patients", report.has_patients},
      {"notes", report.notes},
      {"train_patients", report.train_patients},
      {"heldout_patients", report.heldout_patients},
      {"median_notes", report.median_notes},
      {"most_notes", report.most_notes},
      {"long_notes", count_long(file)},
      {"repaired_lines", report.invalid_utf8_lines},
      {"lost_characters", report.replaced_sequences},
      {"rounded_ids", report.rounded_ids},
      {"without_text", report.without_text},
      {"without_patient", report.without_patient},
      {"repeated", report.repeated},
      {"cases", cases_json(file)},
      {"findings", findings},
      {"remarks", describe(report, notes::FileNames::shown)}};
  if (!flags.out.empty()) json["out"] = flags.out;
  return json;
}

void print_notes_summary(const NotesFlags& flags, const notes::NoteFile& file) {
  print_notices(case_warnings(file.report, flags.input));
  if (const auto dropped = notes::dropped_marks_warning(file.report, flags.input))
    print_notice(*dropped);
  if (flags.json) return print_result(summary_json(flags, file));
  const notes::NoteFileReport& report = file.report;
  std::cout << fmt::format("{}: {} notes of {} patients, {} of them held out\n", flags.input,
                           report.notes, report.train_patients + report.heldout_patients,
                           report.heldout_patients);
  for (const std::string& sentence : describe(report, notes::FileNames::shown))
    std::cout << "  " << sentence << '\n';
  for (const notes::FieldCounts& field : count_fields(file))
    std::cout << "  " << field.describe() << '\n';
  if (const std::size_t count = count_long(file); count > 0) {
    std::cout << fmt::format(
        "  {} notes probably have more than {} tokens; training truncates them there, unless "
        "the configuration has a [task] or a higher training.max_note_tokens\n",
        count, federation::TrainingConfig{}.max_note_tokens);
  }
}

/// The first notes, shortened.
void print_examples(const notes::NoteFile& file) {
  constexpr std::size_t most_notes = 3, most_bytes = 300;
  for (std::size_t i = 0; i < std::min(most_notes, file.notes.size()); ++i) {
    const notes::Note& note = file.notes[i];
    std::string text = whole_text(note);
    std::replace(text.begin(), text.end(), '\n', ' ');
    std::cout << fmt::format("\npatient {}, note {}:\n{}\n", shown(note.patient_id),
                             shown(note.note_id), shown(text, most_bytes));
  }
}

Status check_note_files(const NotesFlags& flags) {
  if (flags.examples && (flags.json || ::isatty(STDOUT_FILENO) == 0)) {
    return Error{
        Errc::invalid_config,
        "--examples shows patients' notes, and only on a terminal: leave out --json, pipes "
        "and redirections"};
  }
  HIPPOCRYPT_TRY(const notes::NoteFile file,
                 flags.examples ? notes::read_notes(flags.input, as_in_new_run(flags.fields),
                                                    notes::FileNames::shown)
                                : notes::survey_notes(flags.input, as_in_new_run(flags.fields)));
  print_notes_summary(flags, file);
  if (flags.examples) print_examples(file);
  return {};
}

Status convert_notes(const NotesFlags& flags) {
  HIPPOCRYPT_TRY_VOID(check_json_lines_name(flags.out));
  HIPPOCRYPT_TRY(notes::NoteFile file, notes::read_notes(flags.input, as_in_new_run(flags.fields),
                                                         notes::FileNames::shown));
  if (!file.report.has_patients) {
    // With the ids that stand in for them, the new file would seem to name its patients.
    for (notes::Note& note : file.notes) note.patient_id.clear();
  }
  HIPPOCRYPT_TRY_VOID(notes::write_note_file(flags.out, file));
  print_notes_summary(flags, file);
  if (!flags.json) std::cout << "written: " << flags.out << '\n';
  return {};
}

/// As set_work, and adds the flags that both parts begin with.
NotesFlags& set_notes_work(CLI::App& part, Status (*work)(const NotesFlags&), int& exit_code) {
  auto& flags = set_work(part, work, exit_code);
  add_required(part, "input", flags.input,
               "Notes: a table (CSV, TSV, Excel), JSON, FHIR, HL7 v2, C-CDA, annotations, or a "
               "folder or archive of such files or of texts");
  part.add_flag("--json", flags.json, "Print the summary as JSON");
  return flags;
}

}  // namespace

void add_notes(CLI::App& app, int& exit_code) {
  CLI::App& command = add_group(app, "notes", "Check a file of notes, or convert it to JSON Lines");
  CLI::App& check = *command.add_subcommand(
      "check", "Show how a note file is read, and what is repaired or skipped");
  auto& of_check = set_notes_work(check, check_note_files, exit_code);
  check.add_flag("--examples", of_check.examples, "Show the first notes, on a terminal only");
  add_note_flags(check, of_check.fields);
  CLI::App& convert =
      *command.add_subcommand("convert", "Convert notes of any supported format to JSON Lines");
  auto& of_convert = set_notes_work(convert, convert_notes, exit_code);
  allow_standard_output(
      add_required(convert, "-o,--output,--out", of_convert.out, "JSON Lines file to write"));
  add_note_flags(convert, of_convert.fields);
  command.footer(
      "Examples:\n"
      "  hippocrypt notes check export.csv --examples\n"
      "  hippocrypt notes check reports.csv --label-file registry.csv --label site --label grade\n"
      "  hippocrypt notes convert export.csv --text BEFUND --patient PATNR -o notes.jsonl");
}

}  // namespace hippocrypt::cli
