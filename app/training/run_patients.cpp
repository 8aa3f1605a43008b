#include "app/training/run_patients.hpp"

#include <fmt/core.h>

#include "app/planning/public_text_check.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/training/begun_patients.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/data/note_copies.hpp"
#include "federation/client/data/patient_unit.hpp"
#include "federation/client/data/withdrawn_patients.hpp"
#include "federation/common/ledger_place.hpp"

namespace hippocrypt::app {
namespace {

Error withdrawals_elsewhere(const std::string& cause, const std::filesystem::path& home) {
  return {Errc::mismatch,
          fmt::format("{} in another ledger home than {}, so this run could use patients who have "
                      "withdrawn; set HIPPOCRYPT_HOME to that home, or confirm with "
                      "--allow-overlap that the notes hold none of them",
                      cause, home.string()),
          ErrorReason::notes_overlap};
}

/// A run that charges an account has its marks checked when it opens that account.
Status check_home_of_internal_notes(const IntendedRun& run, const std::filesystem::path& home) {
  const std::filesystem::path& notes = run.config.hospitals[run.hospitals.front()].notes;
  HIPPOCRYPT_TRY(const auto marker, privacy::NotesMarker::read(notes));
  if (!marker) return {};
  if (is_there(home / "registry.sqlite")) {
    HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
    if (registry.id == marker->registry) return {};
  }
  return withdrawals_elsewhere(notes.string() + " belongs to an account", home);
}

Status check_home_of_withdrawals(const IntendedRun& run, const std::filesystem::path& runs) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(run.config.privacy.ledger_home));
  std::vector<std::filesystem::path> folders = folder_entries(runs);
  if (run.resumed) folders.push_back(*run.resumed);
  if (!run.config.adapter.start.empty()) folders.push_back(run.config.adapter.start.parent_path());
  HIPPOCRYPT_TRY(const auto of_other_homes, federation::check_kept_withdrawals(home, folders));
  if (run.config.privacy.allows_overlap) return {};
  if (!of_other_homes.empty()) {
    return withdrawals_elsewhere(
        fmt::format("patients of the run {} have withdrawn", run_name_of(of_other_homes.front())),
        home);
  }
  const bool is_new_and_internal = run.config.privacy.is_internal && !run.resumed;
  return is_new_and_internal ? check_home_of_internal_notes(run, home) : Status{};
}

/// The Python module and the console copy notes whole, also after a withdrawal.
Status erase_from_copies(const IntendedRun& run, std::size_t index) {
  const federation::HospitalConfig& hospital = run.config.hospitals[index];
  for (const auto& copy : federation::note_copies_of(hospital)) {
    HIPPOCRYPT_TRY(const auto home, federation::ledger_home(run.config.privacy.ledger_home));
    HIPPOCRYPT_TRY(const auto withdrawn, federation::withdrawn_for(run.config, index, home));
    HIPPOCRYPT_TRY(const auto change,
                   federation::erase_from_copy(copy, hospital.note_fields, withdrawn));
    if (change != federation::CopyChange::deleted) continue;
    return Error{Errc::mismatch,
                 fmt::format("the upload {} held patients who have withdrawn, and was deleted; "
                             "upload it again without them, or as CSV or JSON Lines, from which "
                             "their rows are removed",
                             copy.string())};
  }
  return {};
}

Status record_hospital(const IntendedRun& run, const federation::HospitalNotes& own,
                       const std::filesystem::path& run_folder) {
  const federation::HospitalConfig& hospital = run.config.hospitals[own.index];
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(run.config.privacy.ledger_home));
  const federation::RecordedRun recorded{
      .hospital = hospital.name,
      .run = run_name_of(run_folder),
      .folder = run_folder,
      .notes = hospital.notes,
      .id_pattern = hospital.note_fields.patient_pattern,
      .has_ids = own.file.report.has_patients,
      .lacks_noise = !is_private(run.config.privacy) && !run.config.evaluation.only};
  HIPPOCRYPT_TRY(const auto used, record_reading(home, recorded, *own.participants.check.reading));
  return keep_begun_patients(run, hospital.name, used, run_folder);
}

}  // namespace

Status check_patients(const IntendedRun& run, const std::filesystem::path& runs,
                      RunChannel& channel) {
  std::vector<std::size_t> with_real_notes;
  for (const std::size_t hospital : run.hospitals) {
    if (channel.stop()) return {};
    const auto own = run.notes.of(hospital);
    if (!own) continue;  // The run meets the same error, and reports it.
    if (!run.resumed) {
      HIPPOCRYPT_TRY_VOID(
          federation::check_unit_fits_notes(run.config, hospital, (*own)->file.report));
    }
    const federation::PatientCheck& check = (*own)->participants.check;
    if (!check.changed_ids.empty() && !run.config.privacy.allows_overlap)
      return Error{Errc::mismatch, check.changed_ids, ErrorReason::notes_overlap};
    for (const Notice& warning : check.warnings) channel.note(warning);
    if (check.reading) with_real_notes.push_back(hospital);
  }
  if (with_real_notes.empty()) return {};
  HIPPOCRYPT_TRY_VOID(check_home_of_withdrawals(run, runs));
  for (const std::size_t hospital : with_real_notes)
    HIPPOCRYPT_TRY_VOID(erase_from_copies(run, hospital));
  return {};
}

Status check_text_of_run(const IntendedRun& run, RunChannel& channel) {
  const federation::FederationConfig& config = run.config;
  if (run.resumed || run.is_joining || config.privacy.ledger == federation::LedgerPlace::run)
    return {};
  ComparedNotes compared{.searches_for_lists = false};
  HIPPOCRYPT_TRY(compared.home, federation::ledger_home(config.privacy.ledger_home));
  for (const std::size_t index : run.hospitals) {
    const federation::HospitalConfig& hospital = config.hospitals[index];
    if (const auto own = run.notes.of(index))
      compared.own.push_back({{hospital.notes_name(), hospital.note_fields}, &(*own)->file});
  }
  const auto start = config.adapter.start.empty() ? run.first_adapter : config.adapter.start;
  HIPPOCRYPT_TRY(const auto warnings,
                 check_public_text(config.task, published_task_of(start), compared));
  for (const Notice& warning : warnings) channel.note(warning);
  return {};
}

Status record_patients(const IntendedRun& run, const std::filesystem::path& run_folder) {
  for (const std::size_t hospital : run.hospitals) {
    const auto own = run.notes.of(hospital);
    if (own && (*own)->participants.check.reading)
      HIPPOCRYPT_TRY_VOID(record_hospital(run, **own, run_folder));
  }
  return {};
}

Status record_partitions(const IntendedRun& run, const std::filesystem::path& run_folder,
                         RunChannel& channel) {
  const auto partitions = run.notes.partitions();
  if (!partitions || partitions->empty()) return {};  // The run reports any error.
  for (const federation::Partition& partition : *partitions)
    channel.note(Notice::info("partition", partition.sentence()));
  for (const Notice& warning : partition_warnings(*partitions)) channel.note(warning);
  return save_partitions(run_folder, *partitions);
}

}  // namespace hippocrypt::app
