#pragma once
// Internal to cli/console: lists, reads and deletes the files that pages show.

#include <filesystem>
#include <functional>
#include <istream>
#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// Returns the sorted paths in a folder, or none if it cannot be read.
std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder);

/// Deletes a file or a whole folder, which need not exist. Errors: io.
Status delete_path(const std::filesystem::path& path);

/// Returns null unless the file holds a JSON object of at most 16 MiB.
Json stored_json(const std::filesystem::path& file);
/// Errors: io.
Status store_json(const std::filesystem::path& file, const Json& value);

/// Hands on the rest of a stream in pieces, until `take` returns false.
void for_each_piece(std::istream& in, const std::function<bool(std::string_view)>& take);

}  // namespace hippocrypt::cli
