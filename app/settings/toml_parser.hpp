#pragma once
// Parses all TOML of the programs, within limits on size and depth.

#include <toml++/toml.h>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

inline constexpr std::size_t max_config_bytes = std::size_t{16} << 20;
/// Each bracket and each dot of a key is a level, and the parser recurses through all of them.
inline constexpr std::size_t max_toml_depth = 64;

/// Parses `text`, which errors call `name`. Errors: malformed, limit_exceeded.
Result<toml::table> parse_toml(std::string_view text, const std::string& name = {});

}  // namespace hippocrypt::app
