#pragma once
// Lets an interrupted run resume by the rules that it began with, and keeps a repeated command from
// spending the budget that it still needs.

#include "app/records/runs/invocation.hpp"
#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Gives `config` the recipe, the held-out sample and the reading of the run in `folder`.
void keep_begun_rules(const std::filesystem::path& folder, federation::FederationConfig& config);

/// Returns the folder of a stopped run of any name that has the same settings and notes, and has
/// charged a privacy account. It may be in `runs`, or wherever the ledger home has recorded it.
std::optional<std::filesystem::path> find_interrupted(const IntendedRun& run,
                                                      const WrittenSettings& written,
                                                      const std::filesystem::path& runs);

/// Refuses a new run for which there is such a stopped one. Errors: mismatch.
Status check_not_interrupted(const IntendedRun& run, const std::optional<WrittenSettings>& written,
                             const std::filesystem::path& runs);

}  // namespace hippocrypt::app
