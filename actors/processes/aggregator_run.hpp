#pragma once
// Chooses the run that an aggregator holds, and prepares its folder.

#include "actors/processes/aggregator_process.hpp"
#include "actors/run_folder.hpp"

namespace hippocrypt::actors {

/// Errors: those of open_run; invalid_config (the run of this name has finished, or began with
/// other settings); not_found (a run that is to be finished has no completed round).
Result<OpenRun> open_aggregator_run(const AggregatorProcessOptions& options);

}  // namespace hippocrypt::actors
