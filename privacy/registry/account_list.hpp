#pragma once
// The accounts of a ledger home, for whoever has to choose one. Nothing here changes the home.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "privacy/accounting/collusion.hpp"
#include "privacy/ledger/dp_sgd_choices.hpp"

namespace hippocrypt::privacy {

struct AccountSummary {
  std::string hospital;
  PrivacyUnit unit = PrivacyUnit::patient;
  double epsilon = 0;  ///< of the costliest cohort; infinite after a step without noise
  std::uint64_t steps = 0;
  std::optional<Collusion> collusion = {};
  std::size_t cohorts = 1;
  std::string costliest_cohort = {};
};

/// Returns the names of the accounts in alphabetical order; none if the home does not exist.
std::vector<std::string> account_names(const std::filesystem::path& home);

/// Returns the same accounts with what they have spent, each at the delta of its limit. Errors:
/// those of Ledger::open_to_read.
Result<std::vector<AccountSummary>> list_accounts(const std::filesystem::path& home);

}  // namespace hippocrypt::privacy
