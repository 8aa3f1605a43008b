#pragma once
// Traces the refusal of a resumed run back to the settings that the user has changed.

#include "app/training/start_run.hpp"

namespace hippocrypt::app {

/// Names the changed settings that are behind a refusal, if there are any.
Error with_written_changes(Error error, const RunRequest& request,
                           const std::optional<std::filesystem::path>& resumed);

}  // namespace hippocrypt::app
