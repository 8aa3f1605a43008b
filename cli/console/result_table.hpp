#pragma once
// Internal to cli/console: one page of a CSV table of any length.

#include <filesystem>
#include <map>
#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// Returns {columns[], rows[][], matches, total, values{COLUMN: []}} with at most 50 rows. The
/// query may hold `offset`, `search` (in any cell and letter case), `confidence` (the lowest) and
/// `is.COLUMN` (a whole cell). The file is read as a stream, and may be missing or still growing.
/// Errors: invalid_config, limit_exceeded.
Result<Json> table_page(const std::filesystem::path& file,
                        const std::map<std::string, std::string>& query);

}  // namespace hippocrypt::cli
