#pragma once
// The text of a configuration as people write it, on whatever system.

#include <filesystem>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Reads UTF-8, or the encoding that a byte order mark declares. Errors: invalid_config; those of
/// read_text_file.
Result<std::string> read_config_text(const std::filesystem::path& path, std::size_t limit_bytes);

/// What is wrong with line `number` (from 1) of `text`, which is not TOML: the usual mistakes with
/// their way out, else `description`, which is the parser's.
std::string explain_toml_error(std::string_view text, std::size_t number,
                               std::string_view description);

/// How to write a path that holds backslashes.
extern const char* const backslash_advice;

}  // namespace hippocrypt::app
