#pragma once
// Decides in which order the help lists a command's flags.

#include <CLI/CLI.hpp>
#include <vector>

namespace hippocrypt::cli {

/// Puts the flags of the main jobs first, and those that tune the computation last. All others, and
/// the arguments, keep the order in which the command has declared them.
std::vector<const CLI::Option*> in_help_order(std::vector<const CLI::Option*> options);

}  // namespace hippocrypt::cli
