#pragma once
// The key with which a hospital checks its blind server: drawn from the weights where it has them,
// and otherwise read from its part of the model.

#include <memory>
#include <string>

#include "federation/common/federation_config.hpp"
#include "federation/protocol/client/check_key.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::federation {

/// Null where no server is asked, or where nothing is known to check it by.
using SharedCheckKey = std::shared_ptr<const protocol::CheckKey>;

/// Draws a new key; without `with_backward`, for inference only. Errors: those of CheckKey::draw.
Result<SharedCheckKey> draw_check_key(const model::ModelConfig& shape,
                                      const model::FrozenWeights& weights,
                                      bool with_backward = true, const WorkObserver& observer = {});
/// Does the same for a converted model; a hospital's part brings its key. Errors: also
/// not_found (the part lacks it), and those of protocol::load_check_key.
Result<SharedCheckKey> check_key_for(const EncryptionConfig& encryption,
                                     const model::ModelBundle& bundle, bool with_backward = true,
                                     const WorkObserver& observer = {});

/// Why this hospital cannot check its blind server; empty if it can, or has none.
std::string unchecked_server_warning(const FederationConfig& config);

}  // namespace hippocrypt::federation
