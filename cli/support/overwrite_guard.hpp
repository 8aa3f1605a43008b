#pragma once
// Keeps every command from writing over a file that it reads.

#include <CLI/CLI.hpp>
#include <optional>
#include <string>
#include <vector>

namespace hippocrypt::cli {

/// Returns the models and adapters that a parsed command reads although no flag names them.
using ImpliedInputs = std::vector<std::string> (*)(const CLI::App& command);

/// Returns why the parsed command must not run, if one of its outputs is also an input or another
/// output, under whatever name, or is a file in a folder of notes, a model or an adapter that it
/// reads.
std::optional<std::string> overwritten_input(const CLI::App& program,
                                             ImpliedInputs implied = nullptr);

}  // namespace hippocrypt::cli
