#include "federation/common/config_warnings.hpp"
#include "privacy/statement/clauses.hpp"

namespace hippocrypt::federation {

std::vector<Notice> setting_warnings(const FederationConfig& config) {
  std::vector<Notice> warnings = encryption_warnings(config.encryption);
  if (config.privacy.is_public) {
    warnings.insert(
        warnings.begin(),
        Notice::warning("public_notes",
                        "the notes are declared public: the adapter is trained without noise, may "
                        "repeat what they say, and counts as free of any privacy cost"));
  } else if (!is_private(config.privacy)) {
    warnings.insert(
        warnings.begin(),
        Notice::warning("no_noise",
                        privacy::clause("no_noise", "privacy.noise_multiplier is 0").text));
  }
  const bool keeps_states =
      config.training.hidden_states == StateKeeping::keep && config.adapter.last_blocks() > 0;
  if (config.task.is_declared() && (config.dp_forward || keeps_states)) {
    warnings.push_back(Notice::warning(
        "fixed_windows",
        std::string{config.dp_forward ? "with [privacy.dp_forward]"
                                      : "with training.hidden_states = \"keep\""} +
            ", a patient's windows are drawn once and not afresh in every step, so text beyond "
            "training.max_patient_tokens is never learned; raise that setting to use more of it"));
  }
  return warnings;
}

std::vector<Notice> encryption_warnings(const EncryptionConfig& encryption) {
  const auto params = params_of(encryption);
  if (!encryption.uses_server() || !params || params->warning().empty()) return {};
  return {Notice::warning("weak_parameters", params->warning())};
}

}  // namespace hippocrypt::federation
