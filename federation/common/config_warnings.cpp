#include "federation/common/config_warnings.hpp"

namespace hippocrypt::federation {

std::vector<std::string> config_warnings(const FederationConfig& config) {
  std::vector<std::string> warnings = encryption_warnings(config.encryption);
  if (!(config.privacy.noise_multiplier > 0)) {
    warnings.insert(warnings.begin(),
                    "privacy.noise_multiplier is 0: the adapter is trained without differential "
                    "privacy and may repeat what patients' notes say");
  }
  return warnings;
}

std::vector<std::string> encryption_warnings(const EncryptionConfig& encryption) {
  const auto params = params_of(encryption);
  if (!encryption.uses_server() || !params || params->warning().empty()) return {};
  return {params->warning()};
}

}  // namespace hippocrypt::federation
