#include "federation/client/data/run_notes.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/file.hpp"
#include "federation/client/data/cohort_selection.hpp"
#include "federation/client/data/note_copies.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/data/value_check.hpp"

namespace hippocrypt::federation {
namespace {

notes::NoteFile heldout_part(const notes::NoteFile& file) {
  notes::NoteFile part{{}, file.report};
  std::ranges::copy_if(file.notes, std::back_inserter(part.notes),
                       [](const notes::Note& note) { return note.split != notes::Split::train; });
  return part;
}

/// A row of a label file reaches each note by itself, but other cases pool their notes' labels.
Status check_cases_of_notes(const HospitalConfig& hospital, const notes::CaseReport& cases) {
  if (cases.case_field == "note" ||
      (!cases.keys.empty() && hospital.note_fields.case_field.empty()))
    return {};
  return Error{Errc::invalid_config,
               hospital.notes_name() +
                   ": the notes of a case share their labels, so with privacy.unit = \"note\" one "
                   "note could change what others teach; protect patients, or read the notes with "
                   "case = \"note\""};
}

}  // namespace

Result<notes::NoteFile> RunNotes::read(std::size_t hospital) {
  HIPPOCRYPT_TRY(notes::NoteFile file, read_export(hospital));
  HIPPOCRYPT_TRY_VOID(select_cohorts(config_, hospital, file));
  return file;
}

Result<notes::NoteFile> RunNotes::read_file(const std::filesystem::path& path,
                                            notes::ReadOptions options) const {
  if (!options.rules.empty() && !options.is_of_earlier_run) {
    return Error{Errc::invalid_config,
                 "notes = {...} takes no key `rules`; remove it, since stored runs and accounts "
                 "find the earlier reading by themselves"};
  }
  options.needs_patients = config_.privacy.unit == PrivacyUnit::patient;
  const std::string missing_map =
      is_there(options.value_map) ? "" : std::exchange(options.value_map, {});
  auto file = supply_.read ? supply_.read(path, options) : notes::read_notes(path, options);
  if (!file || missing_map.empty()) return file;
  return propose_value_map(config_.task, file->notes, missing_map);
}

Result<DealtNotes>& RunNotes::dealt() {
  if (dealt_) return *dealt_;
  return dealt_.emplace(deal_notes(config_, std::bind_front(&RunNotes::read_file, this)));
}

Result<notes::NoteFile> RunNotes::read_export(std::size_t hospital) {
  const HospitalConfig& own = config_.hospitals[hospital];
  if (supply_.by_hospital.contains(own.name)) return std::move(supply_.by_hospital[own.name]);
  HIPPOCRYPT_TRY_VOID(check_uploads_exist(own));
  if (own.deal.pool.empty()) return read_file(own.notes, own.note_fields);
  if (!dealt()) return dealt().error();
  return std::move(dealt()->files[hospital]).value_or(notes::NoteFile{});
}

Result<std::vector<Partition>> RunNotes::partitions() {
  if (!dealt()) return dealt().error();
  return dealt()->partitions;
}

Result<HospitalNotes> RunNotes::load(std::size_t hospital) {
  HospitalNotes own{hospital, {}};
  HIPPOCRYPT_TRY(own.file, read_export(hospital));
  HIPPOCRYPT_TRY_VOID(check_privacy_unit(own.file.report, config_.hospitals[hospital].notes_name(),
                                         config_.privacy.unit));
  if (config_.privacy.unit == PrivacyUnit::note)
    HIPPOCRYPT_TRY_VOID(check_cases_of_notes(config_.hospitals[hospital], own.file.report.cases));
  const bool has_account = config_.privacy.ledger == LedgerPlace::dataset;
  const FormerIds former = has_account || config_.privacy.is_internal
                               ? former_ids(config_.hospitals[hospital], own.file)
                               : FormerIds{};
  const bool has_new_ids = has_account && !own.file.report.has_split &&
                           (has_split_any(config_, hospital, former) ||
                            had_other_ids(config_.hospitals[hospital], own.file));
  HIPPOCRYPT_TRY(auto selected, select_cohorts(config_, hospital, own.file, former));
  if (config_.evaluation.is_enabled()) {
    HIPPOCRYPT_TRY(own.scored, scored_units(config_, hospital, own.file));
  }
  HIPPOCRYPT_TRY(own.participants,
                 choose_participants(config_, hospital, own.file, std::move(selected)));
  auto& split = own.participants.identity.split;
  if (split && has_new_ids) ++split->id_rule.certain.front();  // Another rule needs another tag.
  return own;
}

Result<const HospitalNotes*> RunNotes::of(std::size_t hospital) {
  if (!loaded_.contains(hospital)) loaded_.emplace(hospital, Loaded{load(hospital)});
  const Result<HospitalNotes>& own = loaded_.at(hospital).notes;
  if (!own) return own.error();
  return &*own;
}

Result<HospitalNotes> RunNotes::take(std::size_t hospital) {
  const std::lock_guard lock{mutex_};
  HIPPOCRYPT_TRY(const HospitalNotes* own, of(hospital));
  const HospitalConfig& source = config_.hospitals[hospital];
  if (!source.deal.pool.empty() || supply_.by_hospital.contains(source.name)) return *own;
  Loaded& loaded = loaded_.at(hospital);
  if (std::exchange(loaded.is_taken, true)) return load(hospital);
  return std::exchange(*loaded.notes, {hospital, heldout_part(own->file), own->participants});
}

void RunNotes::restore_fingerprints(std::size_t hospital, std::vector<Setting>& settings) const {
  const auto begun = begun_.find(hospital);
  if (begun == begun_.end()) return;
  for (const Setting& before : begun->second) {
    if (before.key != notes_content_key && before.key != notes_windows_key) continue;
    const auto now = std::ranges::find(settings, before.key, &Setting::key);
    if (now != settings.end()) *now = before;
  }
}

Result<std::vector<notes::Note>> RunNotes::heldout(std::size_t hospital) {
  HIPPOCRYPT_TRY(const HospitalNotes* own, of(hospital));
  return heldout_notes(heldout_part(own->file), config_.privacy.deidentify, config_.privacy.unit,
                       config_.task);
}

}  // namespace hippocrypt::federation
