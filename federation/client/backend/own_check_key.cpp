#include "federation/client/backend/own_check_key.hpp"

#include "base/parallel.hpp"
#include "federation/protocol/client/check_key_file.hpp"

namespace hippocrypt::federation {
namespace {

/// Parts of earlier releases have none.
bool lacks_check_key(const std::filesystem::path& part) {
  std::error_code ignored;
  return std::filesystem::symlink_status(part / protocol::check_key_name, ignored).type() ==
         std::filesystem::file_type::not_found;
}

}  // namespace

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
  const std::filesystem::path folder = bundle.name;
  if (!bundle.part || lacks_check_key(folder)) return SharedCheckKey{};
  HIPPOCRYPT_TRY(auto key, protocol::load_check_key(folder / protocol::check_key_name,
                                                    bundle.model.config, bundle.part->weights));
  if (!with_backward) {
    for (protocol::CheckKey::Entry& entry : key.entries) entry.backward.vectors = {};
  }
  return std::make_shared<const protocol::CheckKey>(std::move(key));
}

std::string unchecked_server_warning(const FederationConfig& config) {
  if (config.encryption.oracle == OracleKind::encrypted_lwe) {
    return "the blind server's answers are not checked with encrypted-lwe; use encryption.backend "
           "= \"encrypted\" for real notes";
  }
  const std::filesystem::path& path = config.model.path;
  if (!model::is_hospital_part(path) || !lacks_check_key(path)) return {};
  return path.string() + " has no " + protocol::check_key_name +
         ", so a blind server that lies would go unnoticed; make this hospital's part again "
         "(hippocrypt model client-part)";
}

}  // namespace hippocrypt::federation
