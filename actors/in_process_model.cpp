#include "actors/in_process_model.hpp"

#include "base/parallel.hpp"
#include "protocol/in_process_transport.hpp"

namespace hippocrypt::actors {

Result<InProcessModel> InProcessModel::create(const federation::FederationConfig& config,
                                              model::ModelBundle bundle,
                                              const RandomFactory& random) {
  const federation::EncryptionConfig& encryption = config.encryption;
  if (encryption.blind_head && !bundle.engine) model::offer_head(bundle.model);
  HIPPOCRYPT_TRY(auto residuals, residuals_for(encryption, bundle, machine_threads()));
  HIPPOCRYPT_TRY(auto key, check_key_for(encryption, bundle));
  InProcessModel out;
  if (encryption.uses_server()) {
    HIPPOCRYPT_TRY(
        auto server,
        start_product_server(encryption, config.server, config.model.path.string(),
                             bundle.model.config, weights_for_server(encryption, bundle.model.base),
                             make_random(random, "blind server")));
    out.server_note = std::move(server.note);
    out.service = std::move(server.service);
    out.server = std::make_unique<protocol::InProcessTransport>(out.service);
  }
  HIPPOCRYPT_TRY(out.model, federation::SharedModel::create(encryption, std::move(bundle),
                                                            std::move(residuals), out.server.get(),
                                                            nullptr, std::move(key)));
  return out;
}

}  // namespace hippocrypt::actors
