#pragma once
// Opens a model in the form that its compute backend needs.

#include <functional>
#include <string>

#include "federation/client/training/work_report.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/run_settings.hpp"
#include "hippocrypt/notice.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::federation {

/// Whoever waits for a site's preparation.
struct Watcher {
  OnNotice note = [](const Notice&) {};
  std::function<bool()> is_stopped = [] { return false; };
  WorkListener on_work = {};  ///< It hears of the features, without the hospital's index.

  WorkObserver observer() const { return {note, is_stopped}; }
};

/// Whether this backend takes a whole model packed, if the model gains by it.
inline bool packs_model(const EncryptionConfig& encryption) {
  return encryption.oracle != OracleKind::plain_fp32 && !encryption.uses_server();
}

/// Returns how a hospital with a blind server converts a whole model for training.
inline model::ConversionOptions conversion_for(const EncryptionConfig& encryption,
                                               const Watcher& watcher) {
  return {{}, encryption.exact_channels, watcher.observer()};
}

/// `running` is the external engine if the run has started one. Errors: those of open_model,
/// open_model_packed, open_hospital_model, open_model_in_engine and hash_weights.
Result<model::ModelBundle> open_model_for(const EncryptionConfig& encryption,
                                          const std::string& spec, const Watcher& watcher = {},
                                          const std::shared_ptr<GradientEngine>& running = {});

/// Does the same for callers that need no fingerprint, which costs an engine's model a second
/// reading of all its weights.
Result<model::ModelBundle> open_unhashed_model_for(
    const EncryptionConfig& encryption, const std::string& spec, const Watcher& watcher = {},
    const std::shared_ptr<GradientEngine>& running = {}, std::size_t layers = 0);

/// Returns after how many layers a run opens its encoder, or 0 for all. A blind server and its
/// hospitals identify a model by all of its layers.
inline std::size_t opened_layers(const FederationConfig& config) {
  return config.encryption.uses_server() ? 0 : config.head.layer;
}

/// Opens a run's model with opened_layers(). Errors: those of open_model_for.
Result<model::ModelBundle> open_run_model(const FederationConfig& config,
                                          const Watcher& watcher = {},
                                          const std::shared_ptr<GradientEngine>& running = {});

/// Returns the setting by which a run recognises its weights.
inline Setting weights_setting(const Hash256& weights) {
  return {"model.path (its weights)", to_hex(weights)};
}

}  // namespace hippocrypt::federation
