#include "app/patients/known_runs.hpp"

#include <algorithm>

#include "app/records/runs/invocation.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

/// Gives the run this folder, unless the folder has no run with notes of its hospital.
bool place_run(KnownRun& run, const std::filesystem::path& folder) {
  const auto record = federation::load_run_record(folder);
  const auto is_own = [&run](const federation::HospitalRecord& one) {
    return one.name == run.about.hospital;
  };
  // A run that was killed early has no record yet.
  if (record ? std::ranges::none_of(record->hospitals, is_own) : !is_there(folder)) return false;
  run.folder = folder;
  run.is_running = federation::is_claimed(folder);
  run.is_unfinished = !record || record->status != federation::RunStatus::finished;
  return true;
}

KnownRun unrecorded_run(const federation::RunRecord& record,
                        const federation::HospitalRecord& hospital,
                        const std::filesystem::path& folder) {
  KnownRun run{{hospital.name, record.run, folder}, false};
  run.about.lacks_noise = !federation::is_private(record) && record.rounds_planned > 0;
  const auto file = document_of_run(folder);
  // A model without noise whose settings are lost may be an internal one.
  const bool is_internal =
      file ? file->root()["privacy"]["internal"].value_or(false) : run.about.lacks_noise;
  run.is_practice = !std::filesystem::path{hospital.ledger}.is_absolute() && !is_internal;
  place_run(run, folder);
  if (run.is_practice) return run;
  const auto config = config_with_notes_of(folder);
  for (std::size_t i = 0; config && i < config->hospitals.size(); ++i) {
    const federation::HospitalConfig& own = config->hospitals[i];
    if (own.name != hospital.name) continue;
    run.about.notes = own.notes;
    run.about.id_pattern = own.note_fields.patient_pattern;
  }
  return run;
}

void add_runs_of_folder(const std::filesystem::path& folder, std::vector<KnownRun>& runs) {
  const auto record = federation::load_run_record(folder);
  if (!record) return;
  for (const federation::HospitalRecord& hospital : record->hospitals) {
    if (hospital.ledger.empty()) continue;  // The notes are with another party.
    const auto is_known = [&](const KnownRun& run) {
      std::error_code missing;
      return run.about.hospital == hospital.name && equivalent(run.folder, folder, missing);
    };
    if (std::ranges::any_of(runs, is_known)) continue;
    const auto moved = std::ranges::find_if(runs, [&](const KnownRun& run) {
      return run.folder.empty() && run.about.hospital == hospital.name &&
             run.about.run == record->run;
    });
    if (moved == runs.end() || !place_run(*moved, folder))
      runs.push_back(unrecorded_run(*record, hospital, folder));
  }
}

}  // namespace

Result<std::vector<KnownRun>> find_known_runs(const std::filesystem::path& home,
                                              const std::vector<std::filesystem::path>& places) {
  std::vector<KnownRun> runs;
  for (const std::string& name : privacy::names_with_readings(home)) {
    HIPPOCRYPT_TRY(const auto recorded, federation::recorded_runs(home, name));
    for (const federation::RecordedRun& one : recorded)
      place_run(runs.emplace_back(KnownRun{one}), one.folder);
  }
  for (const auto& place : places) {
    add_runs_of_folder(place, runs);
    for (const auto& folder : folder_entries(place)) add_runs_of_folder(folder, runs);
  }
  std::ranges::stable_sort(runs, {}, [](const KnownRun& run) { return run.about.run; });
  return runs;
}

}  // namespace hippocrypt::app
