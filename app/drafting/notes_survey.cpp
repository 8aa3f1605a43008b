#include "app/drafting/notes_survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "base/text.hpp"
#include "federation/client/data/loss_check.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/report_warnings.hpp"
#include "task/notes/same_input.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::app {
namespace {

constexpr Question notes_question{
    "--notes", "Notes of a hospital: an exported file, an archive or a folder (empty: no more)"};
constexpr Question text_question{"--text",
                                 "Which field holds the text? (empty: take another file)"};
constexpr Question answer_question{
    "--answer", "Which field holds the answer that the model should write? (empty: none)"};
constexpr Question patient_question{"--patient",
                                    "Which field holds the patient ID? (empty: take another file)"};

/// Returns the question about blank answers or cases without labels, or none if nothing is open.
std::string uncoded_question(const notes::NoteFileReport& report) {
  if (const std::size_t blank = report.count_of(notes::unsettled_answers.key)) {
    return fmt::format(
        "{} of {} answers are blank. Type unknown if they are not known, which leaves them out, or "
        "none if the model should answer with nothing.",
        blank, blank + report.notes);
  }
  const notes::CaseReport& cases = report.cases;
  if (!std::ranges::contains(cases.warnings | std::views::keys, "uncoded_cases")) return {};
  return fmt::format(
      "{} of {} cases have no label. Type unknown if they are not coded yet, which leaves them "
      "out, or none if no code applies to them.",
      cases.uncoded, cases.cases);
}

Result<std::string> ask_about_uncoded(const std::string& question, const Dialogue& user) {
  for (;;) {
    HIPPOCRYPT_TRY(const std::string answer, user.ask({"--uncoded", question.c_str()}));
    if (lower(answer) == "unknown" || lower(answer) == "none") return lower(answer);
  }
}

/// Reads the notes, and prints how they are joined with their labels.
Result<notes::NoteFile> read_and_show_cases(NotesSource& source, const Dialogue& user) {
  HIPPOCRYPT_TRY(auto file, notes::read_notes(source.path, source.fields));
  HIPPOCRYPT_TRY_VOID(notes::check_labels_are_settled(file.report, source.path));
  const std::vector<Notice> warnings = notes::case_warnings(file.report, source.path);
  if (const std::string question = uncoded_question(file.report);
      user.has_person && !question.empty()) {
    file = {};
    HIPPOCRYPT_TRY(source.fields.uncoded, ask_about_uncoded(question, user));
    return read_and_show_cases(source, user);
  }
  for (const std::string& line : notes::describe_join(file.report))
    user.print(fmt::format("{}: {}\n", source.path, line));
  user.note_all(warnings);
  source.case_field = file.report.cases.case_field;
  return file;
}

/// Asks for the fields without which `source` cannot be read, and returns whether it is usable.
/// Errors: those of ask.
Result<bool> ask_for_fields(NotesSource& source, const Dialogue& user, NotesSurvey& survey) {
  Status checked = survey_source(source, user, survey);
  for (const auto& [cause, question, field] :
       {std::tuple{Errc::malformed, text_question, &source.fields.text},
        std::tuple{Errc::invalid_config, patient_question, &source.fields.patient}}) {
    if (checked || checked.error().code != cause) continue;
    user.explain(checked.error().detail + '\n');
    HIPPOCRYPT_TRY(*field, user.ask(question));
    if (field->empty()) return false;
    if (field == &source.fields.text && source.fields.answer.empty() && user.has_person) {
      HIPPOCRYPT_TRY(source.fields.answer, user.ask(answer_question));
    }
    checked = survey_source(source, user, survey);
  }
  if (!checked) user.explain(checked.error().detail + '\n');
  return checked.has_value();
}

}  // namespace

Status survey_source(NotesSource& source, const Dialogue& user, NotesSurvey& survey) {
  HIPPOCRYPT_TRY(const auto file, read_and_show_cases(source, user));
  if (file.report.has_patients || notes::is_switched_off(source.fields.patient)) {
    survey.add(file);
    survey.pairs.push_back(file.report.pairs);
    if (source.fields.asked.reads_inputs) {
      user.note_all(notes::pair_notices(file.report, source.path));
      if (const auto seen = notes::trained_inputs_warning(file.notes)) user.note(*seen);
    }
    survey.matches.add(file.notes);
    survey.heldout_patients +=
        notes::positions_by_patient(file.notes, notes::Split::heldout).size();
    for (const notes::Note& note : file.notes) {
      survey.spellings.insert(note.known().labels.begin(), note.known().labels.end());
      if (note.known().labels.empty() && (note.is_plain() || note.has_blank_answer))
        ++survey.unlabelled_notes;
    }
    survey.most_patients = std::max(survey.most_patients, file.report.train_patients);
    const auto trained = std::ranges::count(file.notes, notes::Split::train, &notes::Note::split);
    survey.most_notes = std::max(survey.most_notes, static_cast<std::size_t>(trained));
    if (const auto dropped = notes::dropped_marks_warning(file.report, source.path))
      user.note(*dropped);
    survey.of_reading.append_range(
        federation::reading_forecast(file.report, source.path, source.fields));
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

Result<std::vector<NotesSource>> survey_notes(const DraftOptions& options, const Dialogue& user,
                                              NotesSurvey& survey) {
  std::vector<NotesSource> all;
  for (std::size_t i = 0; i < options.notes.size(); ++i) {
    NotesSource& source = all.emplace_back(NotesSource{options.notes[i], options.fields});
    if (!options.with_splits.empty()) source.take_split_files(options.with_splits[i]);
    HIPPOCRYPT_TRY_VOID(survey_source(source, user, survey));
  }
  while (options.notes.empty()) {
    HIPPOCRYPT_TRY(std::string path, user.ask(notes_question));
    if (path.empty()) break;
    NotesSource source{std::move(path), options.fields};
    HIPPOCRYPT_TRY(const bool is_usable, ask_for_fields(source, user, survey));
    if (is_usable) all.push_back(std::move(source));
  }
  return all;
}

}  // namespace hippocrypt::app
