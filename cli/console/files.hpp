#pragma once
// Internal to cli/console: reads, writes and deletes the files that pages show.

#include <filesystem>
#include <functional>
#include <istream>
#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// Deletes a file or a whole folder, which need not exist. Errors: io.
Status delete_path(const std::filesystem::path& path);

/// Returns null unless the file holds a JSON object of at most 16 MiB.
Json stored_json(const std::filesystem::path& file);
/// Errors: io.
Status store_json(const std::filesystem::path& file, const Json& value);

/// Hands on the rest of a stream in pieces, until `take` returns false.
void for_each_piece(std::istream& in, const std::function<bool(std::string_view)>& take);

}  // namespace hippocrypt::cli
