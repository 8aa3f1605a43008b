#include "federation/client/backend/own_check_key.hpp"

#include "base/parallel.hpp"
#include "protocol/client/check_key_file.hpp"

namespace hippocrypt::federation {
namespace {

/// Parts of earlier releases have none.
bool lacks_check_key(const std::filesystem::path& part) {
  std::error_code ignored;
  return std::filesystem::symlink_status(part / protocol::check_key_name, ignored).type() ==
         std::filesystem::file_type::not_found;
}

}  // namespace

Result<SharedCheckKey> check_key_for(const EncryptionConfig& encryption,
                                     const model::BaseWeights& base) {
  if (!encryption.uses_server() || base.blocks.empty()) return SharedCheckKey{};
  SystemRandom random;
  HIPPOCRYPT_TRY(auto key, protocol::CheckKey::draw(base, base.head, random, machine_threads()));
  return std::make_shared<const protocol::CheckKey>(std::move(key));
}

Result<SharedCheckKey> check_key_for(const EncryptionConfig& encryption,
                                     const model::ModelBundle& bundle) {
  if (!bundle.part) return check_key_for(encryption, bundle.model.base);
  const std::filesystem::path folder = bundle.name;
  if (!encryption.uses_server() || lacks_check_key(folder)) return SharedCheckKey{};
  HIPPOCRYPT_TRY(auto key, protocol::load_check_key(folder / protocol::check_key_name,
                                                    bundle.model.config, bundle.part->weights));
  return std::make_shared<const protocol::CheckKey>(std::move(key));
}

Status add_check_key(const model::Model& model, const model::HospitalPart& part,
                     const std::filesystem::path& folder) {
  SystemRandom random;
  HIPPOCRYPT_TRY(const auto key, protocol::CheckKey::draw(model.base, model.client.output_head(),
                                                          random, machine_threads()));
  return protocol::save_check_key(folder / protocol::check_key_name, key, part.weights);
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
