#include "federation/client/backend/run_model.hpp"

#include "federation/client/backend/run_engine.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::federation {

Result<model::ModelBundle> open_unhashed_model_for(const EncryptionConfig& encryption,
                                                   const std::string& spec, const Watcher& watcher,
                                                   const std::shared_ptr<GradientEngine>& running,
                                                   std::size_t layers) {
  if (encryption.engine.is_external()) {
    HIPPOCRYPT_TRY(auto bundle, open_model_in_engine(encryption.engine, spec, watcher, running));
    if (layers > 0) {
      HIPPOCRYPT_TRY(bundle.model.config, model::open_first_config(spec, layers));
    }
    return bundle;
  }
  if (encryption.uses_server() && !model::is_hospital_part(spec))
    return model::open_hospital_model(spec, conversion_for(encryption, watcher));
  if (!packs_model(encryption)) return model::open_model(spec, layers);
  return model::open_model_packed(
      spec, {.note = watcher.note, .is_stopped = watcher.is_stopped, .layers = layers});
}

Result<model::ModelBundle> open_model_for(const EncryptionConfig& encryption,
                                          const std::string& spec, const Watcher& watcher,
                                          const std::shared_ptr<GradientEngine>& running) {
  HIPPOCRYPT_TRY(auto bundle, open_unhashed_model_for(encryption, spec, watcher, running));
  if (bundle.engine) {
    HIPPOCRYPT_TRY(bundle.engine_weights, model::hash_weights(spec));
  }
  return bundle;
}

Result<model::ModelBundle> open_run_model(const FederationConfig& config, const Watcher& watcher,
                                          const std::shared_ptr<GradientEngine>& running) {
  const std::string spec = config.model.path.string();
  const std::size_t layers = opened_layers(config);
  HIPPOCRYPT_TRY(auto bundle,
                 open_unhashed_model_for(config.encryption, spec, watcher, running, layers));
  if (bundle.engine) {
    HIPPOCRYPT_TRY(bundle.engine_weights, model::hash_weights(spec, layers));
  }
  return bundle;
}

}  // namespace hippocrypt::federation
