#pragma once
// The shape of the model as a run sees it.

#include "federation/common/federation_config.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::federation {

/// Returns the shape with the context that the run's engine can compute. Errors: those of
/// open_config.
inline Result<model::ModelConfig> open_run_shape(const FederationConfig& config) {
  HIPPOCRYPT_TRY(const model::ModelConfig shape, model::open_config(config.model.path.string()));
  return config.encryption.engine.is_external() ? shape.with_long_context() : shape;
}

}  // namespace hippocrypt::federation
