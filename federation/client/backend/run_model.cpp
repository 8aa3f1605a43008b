#include "federation/client/backend/run_model.hpp"

#include "federation/client/backend/run_engine.hpp"

namespace hippocrypt::federation {

Result<model::ModelBundle> open_unhashed_model_for(const EncryptionConfig& encryption,
                                                   const std::string& spec, const Watcher& watcher,
                                                   const std::shared_ptr<GradientEngine>& running) {
  if (encryption.engine.is_external())
    return open_model_in_engine(encryption.engine, spec, watcher, running);
  if (!packs_model(encryption)) return model::open_model(spec);
  return model::open_model_packed(spec, {.note = watcher.note, .is_stopped = watcher.is_stopped});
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

}  // namespace hippocrypt::federation
