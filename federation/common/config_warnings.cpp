#include "federation/common/config_warnings.hpp"
#include "base/text_table.hpp"
#include "federation/common/activated_run.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/run_settings.hpp"
#include "privacy/statement/clauses.hpp"
#include "task/config/input_template.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::federation {
namespace {

/// Lists the settings of LoRA that differ from their defaults in a run that trains only a head.
std::vector<std::string> unused_lora_settings(const FederationConfig& config) {
  std::vector<std::string> keys;
  if (Parts{config}.model_stage()) return keys;
  const AdapterConfig adapter;
  const TrainingConfig training;
  for (const auto& [key, is_set] :
       {std::pair{"adapter.mode", config.adapter.mode != adapter.mode},
        {"adapter.rank", config.adapter.rank != adapter.rank},
        {"adapter.blocks", config.adapter.blocks != adapter.blocks},
        {"training.optimizer", config.training.optimizer != training.optimizer},
        {"training.schedule", config.training.schedule != training.schedule},
        {"training.learning_rate", config.training.learning_rate != training.learning_rate}}) {
    if (is_set) keys.emplace_back(key);
  }
  return keys;
}

}  // namespace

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
                        privacy::clause("no_noise", config.privacy.is_internal
                                                        ? "this model is internal"
                                                        : "privacy.noise_multiplier is 0")
                            .text));
  }
  if (config.privacy.ledger == LedgerPlace::run && !config.privacy.cohorts.empty() &&
      is_private(config.privacy)) {
    warnings.push_back(Notice::warning(
        "cohorts_ignored",
        "only a privacy account knows the cohorts of patients, so this run uses all of them and "
        "its epsilon adds to that of any start; to try cohorts, leave out --practice and set "
        "HIPPOCRYPT_HOME to an empty folder"));
  }
  const Stage first = Parts{config}.stages().front();
  if (const auto keys = unused_lora_settings(config); !keys.empty()) {
    const std::string trained = first.with_article;
    warnings.push_back(Notice::warning(
        "no_lora_rounds", "this run trains only " + trained + ", so it ignores " +
                              word_list(keys, "and") +
                              "; use the settings of [head], or set head.rounds below run.rounds"));
  }
  if (std::ranges::count(config.derived, frozen_factor_key, &DerivedSetting::key) > 0) {
    warnings.push_back(
        Notice::warning("random_factor",
                        "adapter.frozen_factor is damaged, or was measured for another model, "
                        "rank, layers or targets, so a random factor replaces it; remove it, or "
                        "write the file again with these settings"));
  }
  warnings.insert(warnings.end(), config.warnings.begin(), config.warnings.end());
  if (const auto unfilled = placeholder_warning(config.task)) warnings.push_back(*unfilled);
  const bool is_kept = config.training.hidden_states == StateKeeping::keep;
  const bool keeps_states =
      sends_inputs(config) || (is_kept && (config.adapter.last_blocks() > 0 || first.skips_inputs));
  // For the task generation, each hospital counts the examples that this leaves out.
  if (config.task.is_declared() && type_of(config.task).has_windows &&
      (config.dp_forward || keeps_states)) {
    warnings.push_back(Notice::warning(
        "fixed_windows",
        std::string{config.dp_forward      ? "with [privacy.dp_forward]"
                    : sends_inputs(config) ? "with an activated adapter and a blind server"
                                           : "with training.hidden_states = \"keep\""} +
            ", a patient's windows are drawn once and not afresh in every step, so text beyond "
            "training.max_patient_tokens is never learned; raise that setting to use more of it"));
  }
  if (first.rows && first.rows->unit_tokens > 0 && first.steps > 0 &&
      config.privacy.constant_time) {
    warnings.push_back(Notice::warning(
        "fixed_windows",
        "with privacy.constant_time, the head learns from one draw of each patient's windows, and "
        "not from text beyond training.max_patient_tokens; raise that setting to use more of it"));
  }
  return warnings;
}

std::vector<Notice> encryption_warnings(const EncryptionConfig& encryption) {
  const auto params = params_of(encryption);
  if (!encryption.uses_server() || !params || params->warning().empty()) return {};
  return {Notice::warning("weak_parameters", params->warning())};
}

bool may_advise(const FederationConfig& config) {
  return !is_private(config.privacy) || config.privacy.ledger != LedgerPlace::dataset;
}

}  // namespace hippocrypt::federation
