#pragma once
// What `train`, `simulate` and `join` check, say and ask before they contact a party, create a run
// folder or charge an account.

#include <atomic>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <vector>

#include "cli/support/command_line.hpp"
#include "cli/support/progress.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

struct ChargingFlags {
  bool first_use = false;
  bool yes = false;
};

/// Adds --first-use and --yes.
void add_charging_flags(CLI::App& command, ChargingFlags& flags);

struct IntendedRun {
  const federation::FederationConfig& config;
  std::vector<std::size_t> hospitals;            ///< that this process trains for
  std::optional<std::filesystem::path> resumed;  ///< the folder of the run that continues
};

/// Refuses a new account whose notes overlap those of another, or warns if
/// config.privacy.is_first_use allows it. Notes or ledgers that cannot be read are left to the run,
/// where they fail only their own hospital. Errors: mismatch.
Status check_overlap(const IntendedRun& run, Progress& progress);

/// Prints the configuration's warnings and what the run leaves of each budget. A new run that would
/// spend it on a toy model must be confirmed on a terminal, unless `is_confirmed`. Errors:
/// cancelled (any answer but yes, the end of input, or `stop`).
Status announce_run(const IntendedRun& run, bool is_confirmed, Progress& progress,
                    const std::atomic<bool>& stop);

}  // namespace hippocrypt::cli
