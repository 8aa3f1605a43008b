#pragma once
// The settings that weaken or remove a protection. Every front end shows these warnings, whatever
// the format of its output.

#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::federation {

/// Returns one warning for each weakness: training without noise, encryption_warnings(), and
/// the settings that have no effect.
std::vector<Notice> setting_warnings(const FederationConfig& config);

/// Returns the warnings that also apply to inference: weak parameters, if a blind server is used.
std::vector<Notice> encryption_warnings(const EncryptionConfig& encryption);

/// Returns whether exact counts and losses may guide a run's settings. They may not if the run
/// promises privacy to real patients, since its epsilon does not cover such a choice.
bool may_advise(const FederationConfig& config);

}  // namespace hippocrypt::federation
