#pragma once
// Checks the options of a run against its kind.

#include "app/training/start_run.hpp"

namespace hippocrypt::app {

/// Refuses what the kind of run would otherwise ignore. Errors: invalid_config.
Status check_run_options(const RunRequest& request, const RunOptions& options);

}  // namespace hippocrypt::app
