#include "records/runs/run_withdrawals.hpp"

#include "base/file.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"
#include "records/runs/invocation.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the ledgers of the accounts that the run has charged on this machine.
std::vector<std::filesystem::path> account_ledgers_of(const std::filesystem::path& run_folder) {
  std::vector<std::filesystem::path> ledgers;
  const auto record = federation::load_run_record(run_folder);
  if (!record) return ledgers;
  for (const federation::HospitalRecord& hospital : record->hospitals) {
    if (std::filesystem::path{hospital.ledger}.is_absolute()) ledgers.emplace_back(hospital.ledger);
  }
  return ledgers;
}

}  // namespace

Result<std::filesystem::path> home_of_run(const std::filesystem::path& run_folder) {
  if (run_folder.empty()) return federation::ledger_home({});
  std::filesystem::path home;
  if (const auto ledgers = account_ledgers_of(run_folder); !ledgers.empty()) {
    home = ledgers.front().parent_path().parent_path().parent_path();
  } else if (const auto file = document_of_run(run_folder)) {
    const std::string named = file->root()["privacy"]["ledger_home"].value_or("");
    if (!named.empty()) home = file->path().parent_path() / named;
  }
  return federation::ledger_home(is_there(home) ? home : std::filesystem::path{});
}

Result<federation::WithdrawnPatients> withdrawn_for_run(const std::filesystem::path& run_folder) {
  const auto home = home_of_run(run_folder);
  if (!home) return federation::WithdrawnPatients{};  // Nobody can withdraw without a home.
  if (run_folder.empty()) return federation::WithdrawnPatients::of_home(*home);
  HIPPOCRYPT_TRY_VOID(federation::check_kept_withdrawals(*home, {&run_folder, 1}));
  const auto ledgers = account_ledgers_of(run_folder);
  if (ledgers.size() != 1) return federation::WithdrawnPatients::of_home(*home);
  return federation::WithdrawnPatients::of_account(
      *home, ledgers.front().parent_path().filename().string());
}

}  // namespace hippocrypt::app
