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
  std::uint64_t first_row = 0;  ///< is the ID of the run's first charge, or 0 without one

  bool has_charged() const { return first_row > 0; }
};

/// Another run of the same name, which was deleted or is in another folder, is not taken for this
/// one.
RunRows rows_of_run(std::span<const privacy::LedgerRow> rows,
                    const std::filesystem::path& run_folder, const std::string& run,
                    const HospitalRecord& hospital);

}  // namespace hippocrypt::federation
