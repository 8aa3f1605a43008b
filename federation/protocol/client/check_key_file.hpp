#pragma once
// The check key of a hospital that holds only its part of a model. Numbers are little-endian:
//
//   "HPCK", version (u32), fingerprint of the weights
//   for each matrix: hash of the row scales, then for each direction two norms (f64)
//                    and the words of crypto::CheckVectors (i32)
//   SHA-256 of all that, so that a damaged file is never blamed on the server

#include <filesystem>

#include "federation/protocol/client/check_key.hpp"

namespace hippocrypt::protocol {

inline constexpr std::uint32_t check_key_version = 2;
/// Its name in the folder of a hospital's part.
inline constexpr const char* check_key_name = "check.key";

/// Replaces the file by one that only its owner may read. Errors: io.
Status save_check_key(const std::filesystem::path& path, const CheckKey& key,
                      const Hash256& weights);

/// Errors: not_found, io, malformed (damaged), unsupported (another version), mismatch (it belongs
/// to other weights).
Result<CheckKey> load_check_key(const std::filesystem::path& path, const model::ModelConfig& config,
                                const Hash256& weights);

}  // namespace hippocrypt::protocol
