#pragma once
// Checks the options of a run against its kind.

#include "app/training/start_run.hpp"

namespace hippocrypt::app {

/// Refuses what the kind of run would otherwise ignore. Errors: invalid_config.
Status check_run_options(const RunRequest& request, const RunOptions& options);

/// Returns the hospital that the caller names, or else the only one, or that of the resumed run.
/// Errors: invalid_config, those of load_run_record.
Result<std::size_t> hospital_to_train(const RunRequest& request, const RunOptions& options,
                                      const std::optional<std::filesystem::path>& resumed);

}  // namespace hippocrypt::app
