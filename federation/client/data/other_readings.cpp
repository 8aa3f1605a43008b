#include "federation/client/data/other_readings.hpp"

#include <algorithm>
#include <set>

#include "base/ascii_prefix.hpp"
#include "base/short_hashes.hpp"
#include "federation/client/data/note_tagging.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/registry_file.hpp"
#include "privacy/registry/split_record.hpp"

namespace hippocrypt::federation {
namespace {

bool has_finding(const notes::NoteFileReport& report, bool notes::Finding::*property) {
  return std::ranges::any_of(report.findings,
                             [property](const auto& one) { return one.finding.*property; });
}

/// Returns the options with other markup and other rules, where those may give other notes. An
/// account may have been charged for the same notes in such a form.
std::vector<notes::ReadOptions> other_ways_to_read(notes::ReadOptions options,
                                                   const notes::NoteFileReport& report) {
  const bool keeps = options.markup == "keep",
             may_differ = has_finding(report, &notes::Finding::changes_reading);
  options.needs_patients = false;
  std::vector<notes::ReadOptions> ways{options};
  if (keeps || may_differ) ways.emplace_back(options).markup = keeps ? "convert" : "keep";
  const bool is_annotated =
      !report.fields.label.empty() || report.format == notes::NoteFormat::pubtator;
  if (may_differ || is_annotated || options.has_first_rules()) {
    for (notes::ReadOptions way : std::vector{ways}) {
      way.rules = options.has_first_rules() ? "2" : "1";
      ways.push_back(std::move(way));
    }
  }
  ways.erase(ways.begin());
  return ways;
}

/// Returns `options` as a stored run may have had them, if that can give other notes than `report`
/// describes.
std::vector<notes::ReadOptions> ways_of_earlier_runs(notes::ReadOptions options,
                                                     const notes::NoteFileReport& report) {
  const bool names_encoding = !options.encoding.empty();
  if (options.is_of_earlier_run ||
      (!names_encoding && !has_finding(report, &notes::Finding::differs_in_earlier_run)))
    return {};
  options.is_of_earlier_run = true;
  options.needs_patients = false;
  if (!names_encoding) return {options};
  std::vector<notes::ReadOptions> ways;
  for (const char* encoding : earlier_encodings) ways.emplace_back(options).encoding = encoding;
  return ways;
}

std::set<std::string_view> patient_ids_in(const notes::NoteFile& file) {
  std::set<std::string_view> ids;
  for (const notes::Note& note : file.notes) ids.insert(note.patient_id);
  return ids;
}

notes::ReadOptions with_first_rules(notes::ReadOptions options) {
  options.rules = "1";
  options.needs_patients = false;
  return options;
}

/// Returns the IDs that the export has if it is read in another way, and that `file` lacks.
FormerIds lost_ids(const std::filesystem::path& path, const notes::ReadOptions& way,
                   const notes::NoteFile& file) {
  FormerIds lost;
  const auto earlier = notes::read_notes(path, way);
  if (!earlier) return lost;
  const std::set<std::string_view> present = patient_ids_in(file);
  for (const notes::Note& note : earlier->notes) {
    if (!present.contains(note.patient_id)) lost.insert(note.patient_id);
  }
  return lost;
}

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
  auto ways = other_ways_to_read(unfiltered, read.file.report);
  std::set<std::string_view> chosen;
  if (!hospital.note_fields.where.empty()) {
    ways.push_back(unfiltered);
    for (const notes::Note& note : read.file.notes) chosen.insert(note.patient_id);
  }
  add_other_pair_readings(unfiltered, read.file, ways);
  for (const notes::ReadOptions& way : std::vector{ways})
    ways.append_range(ways_of_earlier_runs(way, read.file.report));
  ways.append_range(ways_of_earlier_runs(unfiltered, read.file.report));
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
  const notes::ReadOptions& options = hospital.note_fields;
  // Without patients, an ID is derived from the text and its facts.
  const bool may_differ = file.report.has_patients
                              ? file.report.count_of("joined_patients") > 0
                              : !other_ways_to_read(options, file.report).empty();
  if (!may_differ || hospital.notes.empty() || options.has_first_rules()) return false;
  const auto earlier = notes::read_notes(hospital.notes, with_first_rules(options));
  return earlier && patient_ids_in(*earlier) != patient_ids_in(file);
}

FormerIds ids_of_first_rules(const HospitalConfig& hospital, const notes::NoteFile& file) {
  if (hospital.notes.empty() || !file.report.has_patients ||
      !has_finding(file.report, &notes::Finding::changes_reading))
    return {};
  return lost_ids(hospital.notes, with_first_rules(hospital.note_fields), file);
}

FormerIds former_ids(const HospitalConfig& hospital, const notes::NoteFile& file) {
  const auto is_ascii = [](const std::string& id) { return ascii_prefix(id) == id.size(); };
  FormerIds former;
  if (hospital.notes.empty() ||
      (file.report.has_patients &&
       std::ranges::all_of(file.notes, is_ascii, &notes::Note::patient_id)))
    return former;
  for (const notes::ReadOptions& way : ways_of_earlier_runs(hospital.note_fields, file.report))
    former.merge(lost_ids(hospital.notes, way, file));
  return former;
}

bool has_split_any(const FederationConfig& config, std::size_t hospital, const FormerIds& ids) {
  const auto home = ledger_home(config.privacy.ledger_home);
  if (ids.empty() || !home) return false;
  const auto known = privacy::tags_of_both_sides(*home, config.hospitals[hospital].name);
  if (!known) return false;
  const auto registry = privacy::RegistryFile::open(*home);
  if (!registry) return false;  // Opening the account reports that.
  const NumberHmac key{registry->key.for_note_tags()};
  return std::ranges::any_of(ids, [&](const std::string& id) {
    return privacy::has_tag(known->certain, privacy::tag_of(key.of(split_id_tag(id))));
  });
}

}  // namespace hippocrypt::federation
