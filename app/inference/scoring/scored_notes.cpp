#include "app/inference/scoring/scored_notes.hpp"

#include <fmt/format.h>

#include <set>

#include "app/common/json_output.hpp"
#include "privacy/registry/registry_file.hpp"
#include "task/example.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

void add_scored_file(notes::NoteFile file, const std::string& path, ScoredPart part,
                     task::ScoredNotes& scored) {
  const bool is_whole = part == ScoredPart::heldout_or_all && !file.report.has_split;
  const std::size_t others = std::erase_if(file.notes, [&](const notes::Note& note) {
    if (is_whole || note.split == notes::Split::heldout) return false;
    if (const auto known = task::facts_of(note, {})) {
      for (const notes::Mention& fact : known->facts) scored.kinds_passed_over.insert(fact.kind);
    }
    return true;
  });
  for (notes::Note& note : file.notes) {
    scored.keys.emplace_back(file.report.has_patients ? note.patient_id : "", note.note_id);
    note.patient_id =
        path + '\n' + (note.patient_id.empty() ? '\n' + note.note_id : note.patient_id);
    scored.notes.push_back(std::move(note));
  }
  scored.passed_over += others;
  if (is_whole) {
    scored.are_heldout = false;
    scored.remarks += fmt::format("{} is scored whole, without a split: {} notes\n",
                                  without_controls(path), file.notes.size());
  } else if (part == ScoredPart::heldout_or_all && others > 0) {
    scored.remarks +=
        fmt::format("{} has {} more notes in its training split; --split none scores them too\n",
                    without_controls(path), others);
  }
}

}  // namespace

std::vector<NoteFileSpec> note_sources(const federation::FederationConfig& config) {
  std::vector<NoteFileSpec> sources;
  std::set<std::filesystem::path> seen;
  for (const auto& hospital : config.hospitals) {
    const auto& pool = hospital.deal.pool;
    for (const auto& path : pool.empty() ? std::vector{hospital.notes} : pool) {
      if (path.empty() || !seen.insert(path).second) continue;
      sources.push_back({path.string(), hospital.note_fields});
      sources.back().fields.needs_patients = false;
    }
  }
  return sources;
}

Result<task::ScoredNotes> read_scored_notes(const std::vector<NoteFileSpec>& sources,
                                            ScoredPart part) {
  task::ScoredNotes scored;
  for (const auto& [path, fields] : sources) {
    HIPPOCRYPT_TRY(notes::NoteFile file, notes::read_notes(path, fields));
    for (Notice& warning : notes::reading_warnings(file.report, path)) {
      scored.warnings.push_back(std::move(warning));
    }
    if (fields.asked.reads_inputs && (part == ScoredPart::heldout || file.report.has_split))
      scored.trained_inputs.add(file.notes);
    scored.origins.insert(file.report.origins.begin(), file.report.origins.end());
    HIPPOCRYPT_TRY(const auto account, privacy::NotesMarker::read(path));
    if (account) scored.origins.insert(notes::account_mark(account->digest()));
    if (scored.fields.empty()) scored.fields = file.report.cases.fields;
    scored.unknown_answers += task::count_unknown_answers(file.report);
    add_scored_file(std::move(file), path, part, scored);
  }
  if (!scored.notes.empty()) return scored;
  return Error{Errc::out_of_range,
               fmt::format("no patient of the notes is held out, so there is nothing to evaluate; "
                           "give some the split heldout{}",
                           part == ScoredPart::heldout
                               ? ""
                               : fmt::format(", or score all {} notes with --split none",
                                             scored.passed_over))};
}

}  // namespace hippocrypt::app
