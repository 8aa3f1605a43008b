#pragma once
// Internal to cli/console: turns a form's answers into the flags of `init` and `study`. The tables
// of options say which answers there are.

#include <string>
#include <vector>

#include "cli/console/json_fields.hpp"
#include "cli/console/routes.hpp"

namespace hippocrypt::cli {

/// Checks the further files that a request's reading options name. Errors: invalid_config.
Status check_reading_files(const notes::ReadOptions& reading, const AllowedPaths& paths);
/// Adds the flags for a request's reading options, once their files are checked.
Status add_reading_flags(std::vector<std::string>& flags, const Json& body,
                         const AllowedPaths& paths);

/// Returns the flags of `study create` or `init`, once their paths are checked. Errors:
/// invalid_config, not_found (there is no such start).
Result<std::vector<std::string>> draft_flags_of(const Json& body, const Workplace& workplace,
                                                bool is_study);

/// Returns {run[], study[]}, which describe the options for a form.
Json draft_options_json();
/// Returns {sources[{path, files}]} by the names of the paths alone, without opening them.
Json sources_json(const std::vector<std::string>& paths);

}  // namespace hippocrypt::cli
