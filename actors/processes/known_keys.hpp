#pragma once
// A hospital remembers the other hospitals' signing keys from the first time that it sees them.
// Whoever later gets the authority's key can certify other keys, but cannot make them count.

#include <filesystem>

#include "actors/processes/members.hpp"

namespace hippocrypt::actors {

/// Compares the members' signing keys with those that `folder` remembers, and adds new ones. A key
/// that the settings pin replaces a remembered one, because the hospital has accepted it. Errors:
/// mismatch (another key), io.
Status check_known_keys(const federation::FederationConfig& config, const Members& members,
                        const std::filesystem::path& folder);

}  // namespace hippocrypt::actors
