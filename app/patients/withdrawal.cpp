#include "app/patients/withdrawal.hpp"

#include <algorithm>

#include "base/file.hpp"
#include "federation/client/data/cohort_selection.hpp"
#include "notes/reading/patient_id.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::app {
namespace {

privacy::PatientTags tags_of_ids(const std::vector<std::string>& ids) {
  privacy::PatientTags tags;
  tags.reserve(ids.size());
  for (const std::string& id : ids) tags.push_back(federation::patient_id_tag(notes::plain_id(id)));
  return tags;
}

/// Takes the rows that may have used the patient as one account.
PatientUse use_in(std::vector<privacy::LedgerRow> rows) {
  PatientUse use;
  for (privacy::LedgerRow& row : rows) {
    row.entry.cohorts.clear();
    if (std::ranges::count(use.runs, row.entry.run) == 0) use.runs.push_back(row.entry.run);
  }
  if (!rows.empty()) use.spent = privacy::guarantee_of(rows, rows.back().entry.delta);
  return use;
}

}  // namespace

Result<std::vector<PatientUse>> find_uses(const Withdrawal& withdrawal) {
  const auto& [home, hospital, patients] = withdrawal;
  std::vector<PatientUse> uses;
  if (!is_there(home / "registry.sqlite")) return std::vector<PatientUse>(patients.size());
  HIPPOCRYPT_TRY(const auto rows, privacy::HospitalAccount::preview({home, hospital, {}}));
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  HIPPOCRYPT_TRY(const auto members, privacy::CohortMembers::read(home, hospital, registry.key));
  const std::vector<std::string> unlisted = members.unlisted_runs(rows);
  for (const auto& standing : members.standings(tags_of_ids(patients))) {
    std::vector<privacy::LedgerRow> own;
    std::ranges::copy_if(rows, std::back_inserter(own), [&](const privacy::LedgerRow& row) {
      return privacy::spends_budget(row.entry) &&
             ((standing.cohort != nullptr && is_of_cohort(row.entry, *standing.cohort)) ||
              // A patient of a named cohort was found to be new.
              (standing.cohort == nullptr && std::ranges::count(unlisted, row.entry.run) > 0));
    });
    PatientUse& use = uses.emplace_back(use_in(std::move(own)));
    if (standing.cohort != nullptr) use.cohort = *standing.cohort;
    use.had_withdrawn = standing.has_withdrawn;
  }
  return uses;
}

Status record_withdrawal(const Withdrawal& withdrawal) {
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::check_home(withdrawal.home));
  HIPPOCRYPT_TRY(auto registry, privacy::RegistryFile::open(withdrawal.home));
  // Opening upgrades the ledger, which a release that knows no withdrawals then refuses.
  const auto ledger = privacy::HospitalAccount::ledger_file(withdrawal.home, withdrawal.hospital);
  if (is_there(ledger))
    HIPPOCRYPT_TRY_VOID(privacy::Ledger::open(ledger, privacy::LedgerMode::must_exist));
  return registry.database.in_transaction([&]() -> Status {
    HIPPOCRYPT_TRY(auto members, privacy::CohortMembers::read(withdrawal.home, withdrawal.hospital,
                                                              registry.key));
    return members.withdraw(tags_of_ids(withdrawal.patients));
  });
}

}  // namespace hippocrypt::app
