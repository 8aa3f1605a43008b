#pragma once
// Compares a file on disk with what the Hub lists.

#include <filesystem>

#include "app/hub/listing.hpp"

namespace hippocrypt::app {

/// Returns whether `path` has the size and the hash of `file`; a missing file has not. Errors: io,
/// cancelled.
Result<bool> matches_hub_file(const HubClient& client, const std::filesystem::path& path,
                              const HubFile& file);

}  // namespace hippocrypt::app
