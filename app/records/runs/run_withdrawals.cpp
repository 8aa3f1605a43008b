#include "app/records/runs/run_withdrawals.hpp"

#include "app/records/runs/invocation.hpp"
#include "base/file.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/registry/overlap_record.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the accounts that the run has charged on this machine.
std::vector<privacy::LedgerOwner> accounts_of_run(const std::filesystem::path& run_folder) {
  std::vector<privacy::LedgerOwner> accounts;
  const auto record = federation::load_run_record(run_folder);
  if (!record) return accounts;
  for (const federation::HospitalRecord& hospital : record->hospitals) {
    if (std::filesystem::path{hospital.ledger}.is_absolute())
      accounts.push_back(privacy::owner_of_ledger(hospital.ledger));
  }
  return accounts;
}

Result<std::filesystem::path> home_of_accounts(std::span<const privacy::LedgerOwner> accounts,
                                               const std::filesystem::path& run_folder) {
  std::filesystem::path home;
  if (!accounts.empty()) {
    home = accounts.front().home;
  } else if (const auto file = document_of_run(run_folder)) {
    const std::string named = file->root()["privacy"]["ledger_home"].value_or("");
    if (!named.empty()) home = file->path().parent_path() / named;
  }
  return federation::ledger_home(is_there(home) ? home : std::filesystem::path{});
}

}  // namespace

Result<std::filesystem::path> home_of_run(const std::filesystem::path& run_folder) {
  if (run_folder.empty()) return federation::ledger_home({});
  return home_of_accounts(accounts_of_run(run_folder), run_folder);
}

Result<federation::WithdrawnPatients> withdrawn_for_run(const std::filesystem::path& run_folder) {
  const bool has_run = !run_folder.empty();
  const auto accounts = has_run ? accounts_of_run(run_folder) : std::vector<privacy::LedgerOwner>{};
  const auto home = has_run ? home_of_accounts(accounts, run_folder) : federation::ledger_home({});
  if (!home) return federation::WithdrawnPatients{};  // Nobody can withdraw without a home.
  if (has_run) HIPPOCRYPT_TRY_VOID(federation::check_kept_withdrawals(*home, {&run_folder, 1}));
  const std::string account = accounts.size() == 1 ? accounts.front().hospital : "";
  return federation::WithdrawnPatients::read(*home, account);
}

}  // namespace hippocrypt::app
