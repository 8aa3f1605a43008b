#pragma once
// Ends a stopped run where it stands. It needs no notes, no weights and no other party.

#include <filesystem>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Counts the steps of a killed `train` that are in its journal, but not yet in a checkpoint.
std::uint64_t steps_after_checkpoint(const std::filesystem::path& run_folder);

/// Makes the best kept model the run's adapter, with its card and statement. Errors: mismatch (the
/// run has finished), unavailable (it is under way), not_found (it has kept no trained model),
/// those of reading the run's folder, its ledgers and the base model's configuration.
Status finish_run(const std::filesystem::path& run_folder, const OnNotice& note);

}  // namespace hippocrypt::app
