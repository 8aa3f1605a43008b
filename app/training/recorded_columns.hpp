#pragma once
// Finds the columns that a run's adapter records, where its configuration names none.

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Returns the run's task with the columns on which the tables of its hospitals agree. The fields
/// of other formats may depend on single records, and so never reach an adapter this way. A resumed
/// run keeps what it has recorded.
task::TaskConfig task_with_columns(const IntendedRun& run);

}  // namespace hippocrypt::app
