#pragma once
// Trains the public start of a run, unless an earlier run has.

#include <stop_token>

#include "app/planning/public_start.hpp"
#include "base/progress_listener.hpp"

namespace hippocrypt::app {

/// Returns the folder of the finished run, and resumes one that was stopped. Errors: those of
/// start_run; unavailable (another process trains it).
Result<std::filesystem::path> train_start(const PublicStart& start, ProgressListener& progress,
                                          const std::stop_token& stop = {});

}  // namespace hippocrypt::app
