#pragma once
// The part of `init` that finds out whose notes they are. A hospital's name is also the name of its
// privacy account, so the same patients must get the same name in every configuration.

#include <filesystem>
#include <string>
#include <vector>

#include "cli/commands/init_party.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Returns the hospital of each source: the one `given` with --hospital, else the answer of a user
/// at a terminal, else that of the notes' mark or the name of their file. `home` is the ledger
/// home, and is empty if no account will be charged. Errors: invalid_config.
Result<std::vector<HospitalName>> name_hospitals(const std::vector<NotesSource>& sources,
                                                 const std::vector<std::string>& given,
                                                 const std::filesystem::path& home);

/// Lists the accounts of the ledger home on standard error, if there are any.
void offer_accounts(const std::filesystem::path& home);

/// Says on standard error which accounts are new, and warns if a run would be refused for an
/// overlap or would bypass an account.
void report_accounts(const federation::FederationConfig& config);

}  // namespace hippocrypt::cli
