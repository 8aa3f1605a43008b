#include "federation/client/data/other_readings.hpp"

#include <set>

#include "federation/client/data/note_tagging.hpp"
#include "notes/report_warnings.hpp"

namespace hippocrypt::federation {

std::vector<privacy::NotesIdentity> other_readings(const FederationConfig& config,
                                                   const HospitalNotes& read) {
  const HospitalConfig& hospital = config.hospitals[read.index];
  std::vector<privacy::NotesIdentity> readings;
  if (hospital.notes.empty()) return readings;
  for (const auto& options : notes::other_ways_to_read(hospital.note_fields, read.file.report)) {
    const auto file = notes::read_notes(hospital.notes, options);
    if (!file) continue;  // Nobody has trained on what cannot be read.
    readings.push_back(
        {charged_tags(config, file->notes), {notes::dataset_fingerprint(file->notes)}});
  }
  return readings;
}

bool had_other_ids(const HospitalConfig& hospital, const notes::NoteFile& file) {
  notes::ReadOptions options = hospital.note_fields;
  // Without patients, an ID is derived from the text and its facts.
  const bool may_differ = file.report.has_patients
                              ? file.report.count_of("joined_patients") > 0
                              : !notes::other_ways_to_read(options, file.report).empty();
  if (!may_differ || hospital.notes.empty() || options.has_first_rules()) return false;
  options.rules = "1";
  options.needs_patients = false;
  const auto earlier = notes::read_notes(hospital.notes, options);
  const auto ids_in = [](const notes::NoteFile& one) {
    std::set<std::string_view> ids;
    for (const notes::Note& note : one.notes) ids.insert(note.patient_id);
    return ids;
  };
  return earlier && ids_in(*earlier) != ids_in(file);
}

}  // namespace hippocrypt::federation
