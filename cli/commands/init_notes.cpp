#include "cli/commands/init_notes.hpp"

#include <fmt/format.h>

#include <iostream>

#include "cli/commands/init_party.hpp"
#include "cli/support/output.hpp"
#include "cli/support/terminal_user.hpp"
#include "clinical/commands/init_cases.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/report_warnings.hpp"
#include "task/notes/same_input.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::cli {
namespace {

constexpr Question notes_question{
    "--notes", "Notes of a hospital: an exported file, an archive or a folder (empty: no more)"};
constexpr Question text_question{"--text",
                                 "Which field holds the text? (empty: take another file)"};
constexpr Question answer_question{
    "--answer", "Which field holds the answer that the model should write? (empty: none)"};
constexpr Question patient_question{"--patient",
                                    "Which field holds the patient ID? (empty: take another file)"};
/// Adds usable notes to `survey`. Errors: those of read_notes, invalid_config (no field names the
/// patient), unsupported (a folder does not say whose the texts are).
Status check_source(NotesSource& source, NotesSurvey& survey) {
  HIPPOCRYPT_TRY(const auto file, read_and_show_cases(source));
  if (file.report.has_patients || notes::is_switched_off(source.fields.patient)) {
    survey.add(file);
    survey.pairs.push_back(file.report.pairs);
    if (source.fields.asked.reads_inputs) {
      print_notices(notes::pair_notices(file.report, source.path));
      if (const auto seen = notes::trained_inputs_warning(file.notes)) print_notice(*seen);
    }
    survey.matches.add(file.notes);
    survey.heldout_patients +=
        notes::positions_by_patient(file.notes, notes::Split::heldout).size();
    for (const notes::Note& note : file.notes) {
      survey.spellings.insert(note.known().labels.begin(), note.known().labels.end());
      if (note.known().labels.empty() && note.is_plain()) ++survey.unlabelled_notes;
    }
    survey.most_patients = std::max(survey.most_patients, file.report.train_patients);
    if (const auto dropped = notes::dropped_marks_warning(file.report, source.path))
      print_notice(*dropped);
    for (const notes::Finding& finding : {notes::unreviewed_suggestions, notes::rejected_answers}) {
      if (const std::size_t count = file.report.count_of(finding.key))
        print_notice(Notice::warning("notes_left_out",
                                     fmt::format("{}: {}: {}", source.path, finding.words, count)));
    }
    return {};
  }
  const std::string alone = ", or, if no two notes are of the same patient, give --patient none";
  if (file.report.format == notes::NoteFormat::folder) {
    return Error{Errc::unsupported,
                 source.path +
                     ": the texts are not assigned to patients; put the texts of each patient into "
                     "a sub-folder named after the patient ID" +
                     alone};
  }
  const auto& others = file.report.ignored;
  return Error{
      Errc::invalid_config,
      fmt::format("{}: no field is known to hold the patient's id{}; name "
                  "it with --patient NAME{}",
                  source.path,
                  others.empty() ? "" : "; the fields are " + notes::list_names(others), alone)};
}

/// Asks for the fields without which `source` cannot be read, and returns whether it is usable.
/// Errors: those of ask.
Result<bool> ask_for_fields(NotesSource& source, NotesSurvey& survey) {
  Status checked = check_source(source, survey);
  for (const auto& [cause, question, field] :
       {std::tuple{Errc::malformed, text_question, &source.fields.text},
        std::tuple{Errc::invalid_config, patient_question, &source.fields.patient}}) {
    if (checked || checked.error().code != cause) continue;
    std::cerr << checked.error().detail << '\n';
    HIPPOCRYPT_TRY(*field, ask(question));
    if (field->empty()) return false;
    if (field == &source.fields.text && source.fields.answer.empty() && has_terminal_user()) {
      HIPPOCRYPT_TRY(source.fields.answer, ask(answer_question));
    }
    checked = check_source(source, survey);
  }
  if (!checked) std::cerr << checked.error().detail << '\n';
  return checked.has_value();
}

}  // namespace

Result<std::vector<NotesSource>> survey_notes(const std::vector<std::string>& paths,
                                              const notes::ReadOptions& fields,
                                              NotesSurvey& survey) {
  std::vector<NotesSource> all;
  for (const std::string& path : paths) {
    all.push_back({path, fields});
    HIPPOCRYPT_TRY_VOID(check_source(all.back(), survey));
  }
  while (paths.empty()) {
    HIPPOCRYPT_TRY(std::string path, ask(notes_question));
    if (path.empty()) break;
    NotesSource source{std::move(path), fields};
    HIPPOCRYPT_TRY(const bool is_usable, ask_for_fields(source, survey));
    if (is_usable) all.push_back(std::move(source));
  }
  return all;
}

}  // namespace hippocrypt::cli
