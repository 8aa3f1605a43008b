#pragma once
// The settings that weaken or remove a protection. Every front end shows these warnings, whatever
// the format of its output.

#include <string>
#include <vector>

#include "base/notice_texts.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Returns one warning for each weakness: training without noise, and encryption_warnings().
std::vector<Notice> setting_warnings(const FederationConfig& config);
inline std::vector<std::string> config_warnings(const FederationConfig& config) {
  return texts_of(setting_warnings(config));
}

/// Returns the warnings that also apply to inference: weak parameters, if a blind server is used.
std::vector<Notice> encryption_warnings(const EncryptionConfig& encryption);

}  // namespace hippocrypt::federation
