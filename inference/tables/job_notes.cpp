#include "inference/tables/job_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/parse.hpp"
#include "inference/tables/table_lines.hpp"
#include "notes/prompt_pair.hpp"

namespace hippocrypt::app {
namespace {

std::int64_t omop_note_id(const notes::Note& note) {
  return parse_number<std::int64_t>(note.note_id).value_or(0);
}

JobNoteKey job_note_key(const notes::Note& note, bool is_omop) {
  if (is_omop) return {"", std::to_string(omop_note_id(note))};
  return {note.patient_id, note.note_id};
}

void report_other_methods(const JobState& state, const std::string& method, std::size_t redone,
                          ProgressListener& progress) {
  if (redone > 0) {
    progress.note(Notice::info(
        "new_model",
        fmt::format("the model, the adapter, the terminology or an option has changed, so "
                    "{} earlier notes are processed again",
                    redone)));
  }
  const auto stale = std::ranges::count_if(
      state.notes, [&method](const auto& entry) { return entry.second.method != method; });
  if (stale == 0) return;
  progress.note(Notice::warning(
      "stale_rows", fmt::format("{} notes that are not in this export keep the "
                                "rows of another model, adapter, terminology or option; run "
                                "the job once on all notes",
                                stale)));
}

}  // namespace

Status check_note_ids(const notes::NoteFile& file, const TableFormat& format) {
  const bool is_omop = format.layout == "omop";
  const bool has_ids =
      !file.report.fields.note.empty() || file.report.format == notes::NoteFormat::folder;
  std::set<JobNoteKey> seen;
  for (const notes::Note& note : file.notes) {
    const char* flaw = nullptr;
    if (!has_ids || note.note_id.starts_with('#')) {
      flaw = "has no ID";
    } else if (is_omop && !parse_number<std::int64_t>(note.note_id)) {
      flaw = "has an ID that is no whole number";
    } else if (!seen.insert(job_note_key(note, is_omop)).second) {
      flaw = "has the ID of an earlier one";
    }
    if (flaw == nullptr) continue;
    return Error{
        Errc::invalid_config,
        fmt::format(
            "note {} of the input {}, but {}; export such a column, and name it with --note",
            seen.size() + 1, flaw,
            is_omop ? "NOTE_NLP refers to each note by the note_id of NOTE"
                    : "--state recognises each note by an ID of its own")};
  }
  return {};
}

void add_table_note(Sha256& hash, const notes::Note& note) {
  hash.add_field(note.patient_id).add_field(note.note_id);
  hash.add_field(notes::prompt_pair(note).prompt).add_field(notes::whole_text(note));
  if (!note.kept) return;
  for (const std::string& value : *note.kept) hash.add_field(value);
}

std::string keep_changed_notes(notes::NoteFile& file, JobState& state, const TableFormat& format,
                               const std::string& method, const std::string& model_version,
                               ProgressListener& progress) {
  const bool is_omop = format.layout == "omop";
  RecordPrinter printer{format};
  printer.columns.emplace_back(is_omop ? "note_id" : "patient");
  printer.columns.emplace_back(is_omop ? "nlp_system" : "note");
  std::string replaced = printer.header();
  TableCounts counts;
  std::size_t redone = 0;
  const std::size_t unchanged = std::erase_if(file.notes, [&](const notes::Note& note) {
    Sha256 hash;
    add_table_note(hash, note);
    const std::string content = to_hex(hash.finish()).substr(0, 32);
    ProcessedNote& earlier = state.notes[job_note_key(note, is_omop)];
    if (earlier.content == content && earlier.method == method) return true;
    if (!earlier.content.empty()) {
      if (earlier.method != method) ++redone;
      replaced += is_omop ? printer.line({omop_note_id(note), earlier.model_version}, counts)
                          : printer.line({note.patient_id, note.note_id}, counts);
    }
    earlier = {content, method, model_version};
    return false;
  });
  report_other_methods(state, method, redone, progress);
  progress.note(Notice::info(
      "job_notes",
      fmt::format("{} notes are new, {} replace their earlier rows, and {} are unchanged",
                  file.notes.size() - counts["records"], counts["records"], unchanged)));
  return replaced + printer.footer();
}

}  // namespace hippocrypt::app
