#pragma once
// Internal to cli/console: the study in the console's folder, as the `study` commands lay it out.

#include "cli/console/background.hpp"

namespace hippocrypt::cli {

inline constexpr const char* hospital_site_file = "site.toml";
inline constexpr const char* aggregator_runs_folder = "aggregator/runs";

inline BackgroundProcess background_aggregator() { return BackgroundProcess{"aggregator.log"}; }
inline BackgroundProcess background_hospital() { return BackgroundProcess{"join.log"}; }

/// Returns {study, fingerprint, aggregator, model, next_run, start, hospitals[]}. Errors: those of
/// read_study_file_as.
Result<Json> invitation_summary(const std::filesystem::path& file);

/// Returns {coordinator, hospital}. Each is null unless this folder has that role. Errors: those of
/// its files.
Result<Json> study_roles();

}  // namespace hippocrypt::cli
