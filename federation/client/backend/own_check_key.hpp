#pragma once
// The key with which a hospital checks its blind server: drawn from the weights where it has them,
// and otherwise read from its part of the model.

#include <memory>
#include <string>

#include "federation/common/federation_config.hpp"
#include "model/source/open_model.hpp"
#include "protocol/client/check_key.hpp"

namespace hippocrypt::federation {

/// Null where no server is asked, or where nothing is known to check it by.
using SharedCheckKey = std::shared_ptr<const protocol::CheckKey>;

/// Draws a new key. Errors: not_finite.
Result<SharedCheckKey> check_key_for(const EncryptionConfig& encryption,
                                     const model::BaseWeights& base);
/// The same for a whole model; a hospital's part brings its key. Errors: also those of
/// protocol::load_check_key.
Result<SharedCheckKey> check_key_for(const EncryptionConfig& encryption,
                                     const model::ModelBundle& bundle);

/// Draws a key for the part of `model` in `folder`, and writes it there. Errors: not_finite, io.
Status add_check_key(const model::Model& model, const model::HospitalPart& part,
                     const std::filesystem::path& folder);

/// Why this hospital cannot check its blind server; empty if it can, or has none.
std::string unchecked_server_warning(const FederationConfig& config);

}  // namespace hippocrypt::federation
