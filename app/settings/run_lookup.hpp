#pragma once
// The one rule by which commands, settings and front ends find a run that a user names.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Returns the existing folders of runs that belong to `folder`, in the order of the search: runs/,
/// then a hospital's, then an aggregator's. A party's is the usual one, or what its site file says.
std::vector<std::filesystem::path> run_places(const std::filesystem::path& folder = {});

/// Returns the site file of the hospital that keeps this run, if it is in the current folder or
/// beside the hospital's folder of runs.
std::optional<std::filesystem::path> site_file_of_run(const std::filesystem::path& run_folder);

/// Finds a run by its folder, or by its name in the run_places(). "FOLDER/NAME" looks in those of
/// FOLDER. A name without its time stamp means the newest such run. Errors: not_found.
Result<std::filesystem::path> find_run(const std::string& name);

/// Looks under `runs` first.
Result<std::filesystem::path> find_run_in(const std::filesystem::path& runs,
                                          const std::string& name);

/// The folder of an adapter: `name` itself, or that of the run of this name. Errors: not_found.
Result<std::filesystem::path> find_adapter(const std::filesystem::path& runs,
                                           const std::string& name);

}  // namespace hippocrypt::app
