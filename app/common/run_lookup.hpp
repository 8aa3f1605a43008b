#pragma once
// Runs and their adapters as users name them.

#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// A run by its name under `runs`, or as federation::find_run_folder finds it. Errors: not_found.
Result<std::filesystem::path> find_run_in(const std::filesystem::path& runs,
                                          const std::string& name);

/// The folder of an adapter: `name` itself, or that of the run of this name. Errors: not_found.
Result<std::filesystem::path> find_adapter(const std::filesystem::path& runs,
                                           const std::string& name);

}  // namespace hippocrypt::app
