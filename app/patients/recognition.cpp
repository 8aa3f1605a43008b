#include "app/patients/recognition.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/data/cohort_selection.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "privacy/ledger/cohort_rows.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the fingerprints that a run on these notes may have, under the rules of any release.
std::vector<Hash256> possible_fingerprints(const federation::FederationConfig& config,
                                           std::size_t hospital) {
  std::vector<Hash256> fingerprints;
  for (const char* rules : {"", "1"}) {
    const auto read = [rules](const std::filesystem::path& path, notes::ReadOptions options) {
      options.rules = rules;
      return notes::read_notes(path, options);
    };
    auto file = federation::RunNotes{config, {.read = read}}.read_export(hospital);
    if (!file) continue;
    fingerprints.push_back(notes::dataset_fingerprint(file->notes));
    if (federation::choose_participants(config, hospital, *file))
      fingerprints.push_back(notes::dataset_fingerprint(file->notes));
  }
  return fingerprints;
}

/// Records what a run of this release records of its notes.
Status record_past_reading(const std::filesystem::path& home,
                           const federation::HospitalConfig& hospital, const notes::NoteFile& file,
                           const std::filesystem::path& run_folder) {
  federation::Reading reading{.notes = federation::digest_notes(file.notes),
                              .id_forms = federation::usual_id_forms(file.notes)};
  reading.used = reading.notes;
  const federation::RecordedRun run{hospital.name, run_name_of(run_folder), run_folder,
                                    hospital.notes, hospital.note_fields.patient_pattern};
  HIPPOCRYPT_TRY_VOID(record_reading(home, run, reading));
  return {};
}

Result<RecognisedAccount> recognise_at(const federation::FederationConfig& config,
                                       std::size_t hospital, const std::string& run,
                                       const std::filesystem::path& run_folder) {
  const federation::HospitalConfig& own = config.hospitals[hospital];
  const std::string cohort = config.charged_cohorts().front();
  HIPPOCRYPT_TRY(const auto file, federation::RunNotes{config}.read_export(hospital));
  HIPPOCRYPT_TRY(const auto rows, federation::rows_before(config, hospital));
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(config.privacy.ledger_home));
  HIPPOCRYPT_TRY(auto registry, privacy::RegistryFile::open(home));
  const std::vector<Hash256> fingerprints = possible_fingerprints(config, hospital);
  privacy::RunPatients patients = federation::patients_of_file(file, own.note_fields, cohort);
  RecognisedAccount account{own.name, cohort, {}};
  const auto enrol = [&]() -> Status {
    HIPPOCRYPT_TRY(auto members, privacy::CohortMembers::read(home, own.name, registry.key));
    const auto charged = std::ranges::find_if(fingerprints, [&](const Hash256& one) {
      const Hash256 keyed = members.keyed_fingerprint(one);
      return std::ranges::any_of(rows, [&](const privacy::LedgerRow& row) {
        return row.entry.run == run && (row.entry.dataset == keyed || row.entry.dataset == one);
      });
    });
    if (charged == fingerprints.end() || patients.cohorts.empty()) {
      return Error{
          Errc::mismatch,
          fmt::format("{} does not hold the patients and notes that the run {} was charged "
                      "for; restore that run's export at this path",
                      own.notes_name(), run)};
    }
    patients.fingerprint = *charged;
    HIPPOCRYPT_TRY_VOID(members.enrol_past_run(patients));
    account.missing_runs = members.unrecognised_runs(rows, patients.rule, {});
    return {};
  };
  HIPPOCRYPT_TRY_VOID(registry.database.in_transaction(enrol));
  HIPPOCRYPT_TRY_VOID(record_past_reading(home, own, file, run_folder));
  return account;
}

}  // namespace

Result<std::vector<RecognisedAccount>> recognise_patients(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(run_folder));
  HIPPOCRYPT_TRY(auto config, config_with_notes_of(run_folder));
  restore_reading(run_folder, config);
  // The patients are recorded under the IDs that later runs will read.
  for (federation::HospitalConfig& hospital : config.hospitals) hospital.note_fields.rules.clear();
  std::vector<RecognisedAccount> accounts;
  for (const std::size_t index : config.all_hospitals()) {
    const auto kept = std::ranges::find(record.hospitals, config.hospitals[index].name,
                                        &federation::HospitalRecord::name);
    if (kept == record.hospitals.end() || !std::filesystem::path{kept->ledger}.is_absolute() ||
        config.charged_cohorts().size() > 1)
      continue;
    HIPPOCRYPT_TRY(accounts.emplace_back(), recognise_at(config, index, record.run, run_folder));
  }
  if (!accounts.empty()) return accounts;
  return Error{Errc::invalid_config,
               fmt::format("the run {} has charged no account on this machine, or several cohorts; "
                           "name a run that an error about unrecorded patients has listed",
                           record.run)};
}

void recognise_unrecorded_runs(const federation::FederationConfig& config,
                               std::span<const std::size_t> hospitals,
                               const std::filesystem::path& runs) {
  const auto home = federation::ledger_home(config.privacy.ledger_home);
  if (!home || config.privacy.ledger == federation::LedgerPlace::run ||
      config.named_cohorts().empty())
    return;
  std::set<std::filesystem::path> ledgers;
  for (const std::size_t index : hospitals) {
    const std::string& name = config.hospitals[index].name;
    const auto ledger = federation::ledger_of(config.privacy, name);
    if (is_there(ledger) && !is_there(privacy::readings_folder(*home, name)))
      ledgers.insert(ledger);
  }
  if (ledgers.empty()) return;
  const auto is_unrecorded = [&ledgers](const auto& one) { return ledgers.contains(one.ledger); };
  for (const auto& folder : folder_entries(runs)) {
    const auto record = federation::load_run_record(folder);
    if (record && std::ranges::any_of(record->hospitals, is_unrecorded))
      static_cast<void>(recognise_patients(folder));
  }
}

}  // namespace hippocrypt::app
