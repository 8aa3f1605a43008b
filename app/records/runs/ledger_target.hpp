#pragma once
// Which ledgers a word on the command line means.

#include <filesystem>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// The ledger files of `target`: a ledger, a run (name or folder), a notes file or a folder with
/// notes that are on an account, or a ledger home. Accounts of notes are looked up in the ledger
/// home, which is `configured` or the user's. Each once, in order. Errors: not_found (with what was
/// looked for), those of ledger_home and of reading a run's record or a marker.
Result<std::vector<std::filesystem::path>> ledgers_of(const std::string& target,
                                                      const std::filesystem::path& configured);

}  // namespace hippocrypt::app
