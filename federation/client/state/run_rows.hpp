#pragma once
// Where a run's part of its hospital's ledger ends.

#include <filesystem>
#include <span>
#include <string>

#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::federation {

/// Returns the rows up to the run's last charge, or all of them if it has charged nothing. A later
/// run of the same name in another folder is not taken for this one.
std::span<const privacy::LedgerRow> rows_until_end_of_run(std::span<const privacy::LedgerRow> rows,
                                                          const std::filesystem::path& run_folder,
                                                          const std::string& run,
                                                          const std::string& hospital);

}  // namespace hippocrypt::federation
