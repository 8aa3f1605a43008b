#pragma once
// Keeps adapter.frozen_factor in a file beside the configuration, which names it. The file has one
// entry in each line, and its name ends in a hash of them, so that it is never overwritten. Once a
// configuration is read, it holds the list itself, and so do invitations and runs.

#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Reads a configuration, with the factor in place of its file's name. Errors: those of
/// read_config_text; invalid_config (the factor's file).
Result<std::string> read_config_with_factor(const std::filesystem::path& path);

/// Writes a configuration, with the name of a new file in place of a factor. Errors: io.
Status write_config_text(const std::filesystem::path& path, const std::string& text);

}  // namespace hippocrypt::app
