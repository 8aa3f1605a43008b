#pragma once
// Records the patients of a past run in its accounts, so that they are recognised when they return.

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct RecognisedAccount {
  std::string hospital, cohort;
  std::vector<std::string> missing_runs;  ///< whose patients are still not on record
};

/// Reads the notes that the run's configuration names, and checks that they are those which its
/// ledgers were charged for. Errors: mismatch (they are not), invalid_config (the run charged no
/// account here, or several cohorts), those of reading the run, its notes and the ledger home.
Result<std::vector<RecognisedAccount>> recognise_patients(const std::filesystem::path& run_folder);

/// Does that for the runs in the folder `runs` before a run on named cohorts, if its account has
/// only runs of releases up to 0.4.0. A run whose notes have gone or changed is passed over.
void recognise_unrecorded_runs(const federation::FederationConfig& config,
                               std::span<const std::size_t> hospitals,
                               const std::filesystem::path& runs);

}  // namespace hippocrypt::app
