#pragma once
// The work of `simulate`, for commands that write its configuration first.

#include "cli/commands/run_terminal.hpp"

namespace hippocrypt::cli {

/// Runs the federation of flags.config, and prints its result.
Status simulate_config(const RunFlags& flags);

}  // namespace hippocrypt::cli
