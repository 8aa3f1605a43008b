#pragma once
// The names of a real federation's runs, which end in a time stamp.

#include <filesystem>
#include <optional>
#include <string>

namespace hippocrypt::federation {

/// The folder that a hospital's site file names for its runs, unless the user has chosen another.
inline constexpr const char* hospital_runs_folder = "state";

/// What a real federation's run of the name `name` is called: "trial-20261127T150102". Runs of one
/// name must not be taken for each other, even by a hospital that has kept one whose folder is gone
/// at the aggregator.
std::string name_of_new_run(const std::string& name);
/// Whether `run` is `name`, or was called so for it.
bool is_run_of(const std::string& run, const std::string& name);
/// The folder of the newest run of that name under `runs`; nothing where there is none.
std::optional<std::filesystem::path> newest_run_of(const std::filesystem::path& runs,
                                                   const std::string& name);
/// Returns the run of any name whose record was written last.
std::optional<std::filesystem::path> last_written_run(const std::filesystem::path& runs);

}  // namespace hippocrypt::federation
