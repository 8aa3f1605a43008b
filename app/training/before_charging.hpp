#pragma once
// What every run checks, says and asks before it contacts a party, creates a run folder or charges
// an account.

#include <cstddef>
#include <filesystem>
#include <optional>
#include <vector>

#include "app/training/run_channel.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct IntendedRun {
  const federation::FederationConfig& config;
  std::vector<std::size_t> hospitals;            ///< that this process trains for
  std::optional<std::filesystem::path> resumed;  ///< the folder of the run that continues
  /// Says for each of `hospitals` whether privacy.patients leaves patients out. It stays empty
  /// unless check_overlap has read all their notes.
  std::vector<bool> is_capped = {};
};

/// Refuses a new account whose notes overlap those of another, or warns if
/// config.privacy.is_first_use allows it. Notes or ledgers that cannot be read are left to the run,
/// where they fail only their own hospital. Errors: mismatch.
Status check_overlap(IntendedRun& run, RunChannel& channel);

/// Tells the configuration's warnings and what the run leaves of each budget. A new run that would
/// spend it on a toy model must be confirmed. Errors: cancelled.
Status announce_run(const IntendedRun& run, RunChannel& channel);

/// Returns whether privacy.patients leaves out patients of any hospital, and reads the notes only
/// if check_overlap has not. Notes that cannot be read are not trained on, so they do not count.
bool is_any_capped(const IntendedRun& run);

}  // namespace hippocrypt::app
