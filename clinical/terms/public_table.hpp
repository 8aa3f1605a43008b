#pragma once
// Decides whether a table of names or terms may become public (task/config/public_text.hpp).

#include <filesystem>

#include "hippocrypt/result.hpp"

namespace hippocrypt::task {

/// Reads the tables of a file, a folder or an archive. What is no table is left to the reader of
/// the list. Errors: invalid_config (a column of patients, or a mark of a model or of a privacy
/// account), those of opening the files.
Status check_table_is_public(const std::filesystem::path& path, const std::string& encoding);

}  // namespace hippocrypt::task
