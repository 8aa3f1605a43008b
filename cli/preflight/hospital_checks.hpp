#pragma once
// What a hospital's run will read, read in the same way.

#include <string>
#include <vector>

#include "base/shared_bytes.hpp"
#include "cli/preflight/check.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::cli {

/// The notes of the hospital `index`, tokenised and cut, and the privacy constants that follow.
std::vector<Check> check_notes(const federation::FederationConfig& config, std::size_t index);

/// Whether its privacy account is there, whole and can be written.
Check check_account(const federation::FederationConfig& config, std::size_t index);

/// Whether it can check its blind server; nothing where it draws a key from the whole model.
std::vector<Check> check_server_key(const federation::FederationConfig& config);

/// Whether the aggregator at `where` runs with the settings of this site; `greeting` is its
/// Welcome.
Check judge_settings(const std::string& where, const SharedBytes& greeting,
                     const federation::FederationConfig& config);

}  // namespace hippocrypt::cli
