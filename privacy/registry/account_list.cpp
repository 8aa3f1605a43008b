#include "privacy/registry/account_list.hpp"

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::privacy {

std::vector<std::string> account_names(const std::filesystem::path& home) {
  std::vector<std::string> names;
  for (const auto& entry : folder_entries(home / "hospitals")) {
    std::string name = entry.filename().string();
    if (is_there(HospitalAccount::ledger_file(home, name))) names.push_back(std::move(name));
  }
  return names;
}

Result<std::vector<AccountSummary>> list_accounts(const std::filesystem::path& home) {
  std::vector<AccountSummary> accounts;
  for (const std::string& name : account_names(home)) {
    HIPPOCRYPT_TRY(const auto ledger,
                   Ledger::open_to_read(HospitalAccount::ledger_file(home, name)));
    const auto rows = ledger.rows();
    const Guarantee spent =
        rows.empty() ? Guarantee{} : guarantee_of(rows, rows.back().entry.delta);
    accounts.push_back({name, spent.unit, spent.epsilon, spent.steps.all, spent.collusion,
                        cohorts_in(rows).size(), spent.cohort});
  }
  return accounts;
}

}  // namespace hippocrypt::privacy
