#include "federation/client/data/other_readings.hpp"

#include <algorithm>
#include <set>

#include "federation/client/data/note_tagging.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::federation {
namespace {

/// Adds the other version of the rules for pairs, which may give other texts and other IDs.
void add_other_pair_readings(notes::ReadOptions own, const notes::NoteFile& file,
                             std::vector<notes::ReadOptions>& ways) {
  const auto is_pair = [](const notes::Note& note) {
    return !note.prompt.empty() || !note.turns.empty();
  };
  if (std::ranges::none_of(file.notes, is_pair)) return;
  own.needs_patients = false;
  std::vector<notes::ReadOptions> known = ways;
  known.push_back(own);
  for (notes::ReadOptions& way : known) {
    way.pairs.has_second_rules = !way.pairs.has_second_rules;
    ways.push_back(std::move(way));
  }
  if (own.pairs.input.empty()) return;
  // An earlier run may have read any one of the template's columns.
  own.pairs = {};
  own.answer = file.report.pairs.answer;
  for (const std::string& column : file.report.pairs.inputs) ways.emplace_back(own).text = column;
}

}  // namespace

std::vector<privacy::NotesIdentity> other_readings(const FederationConfig& config,
                                                   const HospitalNotes& read) {
  const HospitalConfig& hospital = config.hospitals[read.index];
  std::vector<privacy::NotesIdentity> readings;
  if (hospital.notes.empty()) return readings;
  // Another account may have chosen other notes of the same patients.
  notes::ReadOptions unfiltered = hospital.note_fields;
  unfiltered.where.clear();
  auto ways = notes::other_ways_to_read(unfiltered, read.file.report);
  std::set<std::string_view> chosen;
  if (!hospital.note_fields.where.empty()) {
    ways.push_back(unfiltered);
    for (const notes::Note& note : read.file.notes) chosen.insert(note.patient_id);
  }
  add_other_pair_readings(unfiltered, read.file, ways);
  for (auto& options : ways) {
    // Tags do not depend on the join, which the further notes might stop.
    if (!chosen.empty()) options.label_file = options.label = options.within = options.date = "";
    if (!read.file.report.has_patients) options.where = hospital.note_fields.where;
    auto file = notes::read_notes(hospital.notes, options);
    if (!file) continue;  // Nobody has trained on what cannot be read.
    if (!chosen.empty() && file->report.has_patients)
      std::erase_if(file->notes,
                    [&](const auto& note) { return !chosen.contains(note.patient_id); });
    readings.push_back({tags_of_all(file->notes), {notes::dataset_fingerprint(file->notes)}});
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
