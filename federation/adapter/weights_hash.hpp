#pragma once
// Hashes the weights in a folder, to which a privacy statement is bound.

#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// Returns the SHA-256 of the adapter's weights; it is empty if the folder holds no adapter.
/// Errors: io.
Result<std::string> hash_of_adapter(const std::filesystem::path& folder);

/// Returns the SHA-256 over those of all other files with weights, in the order of their names; it
/// is empty if there are none. Errors: io.
Result<std::string> hash_of_model(const std::filesystem::path& folder);

}  // namespace hippocrypt::federation
