#include "federation/client/state/own_account.hpp"

#include <fmt/format.h>

#include "federation/common/hospital_files.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/registry/ledger_witness.hpp"

namespace hippocrypt::federation {

Result<privacy::AccountPlace> account_place(const FederationConfig& config, std::size_t index,
                                            const std::filesystem::path& run_folder) {
  const HospitalConfig& hospital = config.hospitals[index];
  const auto& configured = config.privacy.ledger_home;
  privacy::AccountPlace place;
  HIPPOCRYPT_TRY(place.home, ledger_home(configured));
  place.is_home_chosen = is_ledger_home_chosen(configured);
  place.allows_overlap = config.privacy.allows_overlap;
  place.hospital = hospital.name;
  place.cohorts = config.charged_cohorts();
  if (!hospital.notes.empty()) place.notes = std::filesystem::absolute(hospital.notes);
  for (const std::filesystem::path& file : heldout_files_of(hospital))
    place.heldout_files.push_back(std::filesystem::absolute(file));
  if (run_folder.empty()) return place;
  place.head = ledger_head_of(run_folder, hospital.name);
  place.other_heads =
      ledger_heads_in(std::filesystem::absolute(run_folder).parent_path(), hospital.name);
  return place;
}

Result<bool> begins_account(const FederationConfig& config, std::size_t index) {
  if (config.privacy.ledger == LedgerPlace::run) return false;
  HIPPOCRYPT_TRY(const auto place, account_place(config, index));
  if (privacy::HospitalAccount::is_known(place)) return false;
  if (config.privacy.is_first_use) return true;
  return Error{Errc::invalid_config,
               fmt::format("{} has no privacy account in {}, and nothing next to its notes says "
                           "that it ever had one; if these patients were never trained on, state "
                           "so once with `hippocrypt join SITE --first-use`; otherwise restore the "
                           "ledger home, or set HIPPOCRYPT_HOME or privacy.ledger_home to it",
                           place.hospital, place.home.string()),
               ErrorReason::no_account};
}

std::optional<std::string> unfinished_run(const std::filesystem::path& runs,
                                          const std::string& hospital) {
  const auto newest = last_written_run(runs);
  if (!newest) return std::nullopt;
  const auto record = load_run_record(*newest);
  if (!record || record->status == RunStatus::finished) return std::nullopt;
  for (const auto& entry : record->hospitals) {
    const auto ledger = privacy::Ledger::open_to_read(*newest / entry.ledger);
    if (!ledger || entry.name != hospital) continue;
    for (const auto& row : ledger->rows()) {
      if (row.entry.run == record->run) return record->run;
    }
  }
  return std::nullopt;
}

Result<std::optional<Bytes>> ledger_witness(const FederationConfig& config, std::size_t index) {
  if (config.privacy.ledger == LedgerPlace::run) return std::optional<Bytes>{};
  HIPPOCRYPT_TRY(const auto home, ledger_home(config.privacy.ledger_home));
  HIPPOCRYPT_TRY(const auto witness, privacy::make_witness(home, config.hospitals[index].name));
  return std::optional{Bytes(witness.begin(), witness.end())};
}

Status check_ledger_witness(const FederationConfig& config, std::size_t index, ByteView witness) {
  if (config.privacy.ledger == LedgerPlace::run) return {};
  HIPPOCRYPT_TRY(const auto home, ledger_home(config.privacy.ledger_home));
  const std::string& name = config.hospitals[index].name;
  Status checked = privacy::check_witness(home, name, witness);
  if (checked || checked.error().reason != ErrorReason::notes_overlap ||
      !config.privacy.allows_overlap)
    return checked;
  return privacy::record_overlaps(home, name, {{privacy::account_of_other_home}});
}

}  // namespace hippocrypt::federation
