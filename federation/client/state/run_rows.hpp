#pragma once
// Where a run's part of its hospital's ledger ends.

#include <filesystem>
#include <span>
#include <string>

#include "federation/common/run_record.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::federation {

struct RunRows {
  /// These are the rows up to the run's last charge, or all of them if it has charged nothing.
  std::span<const privacy::LedgerRow> until_end;
  bool has_charged = false;
};

/// Another run of the same name, which was deleted or is in another folder, is not taken for this
/// one.
RunRows rows_of_run(std::span<const privacy::LedgerRow> rows,
                    const std::filesystem::path& run_folder, const std::string& run,
                    const HospitalRecord& hospital);

}  // namespace hippocrypt::federation
