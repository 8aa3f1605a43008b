#include "federation/client/backend/own_check_key.hpp"

#include "base/file.hpp"
#include "base/parallel.hpp"
#include "federation/protocol/client/check_key_file.hpp"

namespace hippocrypt::federation {

Result<SharedCheckKey> draw_check_key(const model::ModelConfig& shape,
                                      const model::FrozenWeights& weights, bool with_backward,
                                      const WorkObserver& observer) {
  SystemRandom random;
  HIPPOCRYPT_TRY(auto key, protocol::CheckKey::draw(weights, shape->blocks, random,
                                                    machine_threads(), with_backward, observer));
  return std::make_shared<const protocol::CheckKey>(std::move(key));
}

Result<SharedCheckKey> check_key_for(const EncryptionConfig& encryption,
                                     const model::ModelBundle& bundle, bool with_backward,
                                     const WorkObserver& observer) {
  if (!encryption.uses_server()) return SharedCheckKey{};
  if (bundle.converted)
    return draw_check_key(bundle.model.config, bundle.converted->frozen, with_backward, observer);
  if (!bundle.part) return SharedCheckKey{};
  const auto file = std::filesystem::path{bundle.name} / protocol::check_key_name;
  if (!is_there(file)) {
    return Error{Errc::not_found,
                 file.string() +
                     " is missing, so a blind server that lies would go unnoticed; copy it with "
                     "the rest of the part, or make the part again with `hippocrypt model "
                     "client-part`"};
  }
  HIPPOCRYPT_TRY(auto key,
                 protocol::load_check_key(file, bundle.model.config, bundle.part->weights));
  if (!with_backward) {
    for (protocol::CheckKey::Entry& entry : key.entries) entry.backward.vectors = {};
  }
  return std::make_shared<const protocol::CheckKey>(std::move(key));
}

std::string unchecked_server_warning(const FederationConfig& config) {
  if (config.encryption.oracle != OracleKind::encrypted_lwe) return {};
  return "the blind server's answers are not checked with encrypted-lwe; use encryption.backend = "
         "\"encrypted\" for real notes";
}

}  // namespace hippocrypt::federation
