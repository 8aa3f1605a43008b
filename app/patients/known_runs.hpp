#pragma once
// The runs that may hold something of real notes: those that the ledger home has recorded, and
// those in folders that are searched, since releases up to 0.4.0 recorded none.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "federation/client/data/run_readings.hpp"

namespace hippocrypt::app {

/// Describes one hospital's part in a run.
struct KnownRun {
  federation::RecordedRun about;      ///< Its folder is where the run was when it was recorded.
  bool is_recorded = true;            ///< If it is not, nothing says whom the run has read.
  std::filesystem::path folder = {};  ///< says where it is now; is empty if it was not found
  bool is_running = false, is_unfinished = false;
  bool is_practice = false;  ///< It was found in a folder, and declares its notes synthetic.
};

/// Searches the folders of runs in `places`. Errors: those of recorded_runs.
Result<std::vector<KnownRun>> find_known_runs(const std::filesystem::path& home,
                                              const std::vector<std::filesystem::path>& places);

}  // namespace hippocrypt::app
