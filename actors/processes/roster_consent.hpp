#pragma once
// With shared noise a hospital relies on the other hospitals. Certificates cannot prove that those
// are real, because the coordinator issues them. So the settings pin every signing key, and a
// hospital takes part only under a fingerprint that it has compared with the others.

#include <filesystem>
#include <string>
#include <string_view>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::actors {

/// Hashes all names and signing keys, the run's name and budgets, and the settings that decide the
/// result. Errors: invalid_config (a key is not pinned).
Result<std::string> roster_fingerprint(const federation::FederationConfig& config);

/// Returns the same only if the roster has the hospital's own key, because the hospital vouches for
/// that key by telling others the fingerprint. Errors also: those of IdentityKey::load.
Result<std::string> own_roster_fingerprint(const federation::FederationConfig& config,
                                           std::size_t hospital,
                                           const std::filesystem::path& signing_key);

/// Returns whether `consent` is the roster fingerprint, as this release or an earlier one gives it.
bool is_consent_to(const federation::FederationConfig& config, std::string_view consent);

/// Succeeds if no noise is shared, or if `consent` is that fingerprint. Errors also:
/// invalid_config.
Status check_consent(const federation::FederationConfig& config, std::size_t hospital,
                     const std::filesystem::path& signing_key, std::string_view consent);

/// Returns a fingerprint in lower case and without separators, however it was typed.
std::string fingerprint_digits(std::string_view fingerprint);

}  // namespace hippocrypt::actors
