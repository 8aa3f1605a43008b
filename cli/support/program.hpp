#pragma once
// What every program of ours does round its command line.

#include <CLI/CLI.hpp>

#include "cli/support/overwrite_guard.hpp"

namespace hippocrypt::cli {

/// Keeps standard files apart from others, freed memory in the process, and a reader that goes away
/// (| head) from ending it. An exception that nobody catches ends it with one sentence.
void prepare_process();

/// Parses the command line, which runs the callbacks of what was chosen; they set `exit_code`. A
/// mistake is one error line that points to the command's help, and exit code 2; too little memory
/// is one that says how much is needed.
int run_program(CLI::App& app, int argc, const char* const* argv, int& exit_code,
                ImpliedInputs implied = nullptr);

}  // namespace hippocrypt::cli
