#pragma once
// A study's public start travels in its invitation, so that nobody copies it by hand. A start that
// has learned from patients never does, because an invitation is not secret.

#include <map>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Holds the files of an adapter in base64, by their names.
using CarriedStart = std::map<std::string, std::string>;

/// A larger start is left out.
inline constexpr std::size_t most_carried_start_bytes = std::size_t{192} << 20;

/// Returns no files unless the run has a public start. Errors: io, those of read_statement.
Result<CarriedStart> carry_start(const federation::FederationConfig& config);

/// Returns a name for its folder, which differs for any other files.
std::string folder_name_of(const CarriedStart& start);

/// Writes only the files that an adapter has. Errors: io, malformed.
Status unpack_start(const CarriedStart& start, const std::filesystem::path& folder);

}  // namespace hippocrypt::app
