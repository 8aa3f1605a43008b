#pragma once
// The command line of the hippocrypt program.

namespace hippocrypt::cli {

/// Finds the command, runs it and returns its exit code. A mistake on the command line is one error
/// line and exit code 2.
int run_command(int argc, const char* const* argv);

}  // namespace hippocrypt::cli
