#pragma once
// Keeps every command from writing over a file that it reads.

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

namespace hippocrypt::cli {

/// Returns why the parsed command must not run, if one of its outputs is also an input or another
/// output, under whatever name, or is a file in a folder of notes, a model or an adapter that it
/// reads.
std::optional<std::string> overwritten_input(const CLI::App& program);

}  // namespace hippocrypt::cli
