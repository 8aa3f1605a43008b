#include "actors/in_process_model.hpp"

#include "federation/common/needed_for_run.hpp"
#include "federation/protocol/in_process_transport.hpp"

namespace hippocrypt::actors {

Result<LocalServer> LocalServer::start(const federation::EncryptionConfig& encryption,
                                       const federation::ServerConfig& settings,
                                       model::ModelBundle& bundle, federation::ServerStart start) {
  LocalServer out;
  if (!encryption.uses_server()) return out;
  HIPPOCRYPT_TRY_VOID(federation::convert_for_server(encryption, bundle));
  HIPPOCRYPT_CHECK(bundle.converted.has_value(), "a blind server needs the whole model");
  const protocol::NeededProducts needed = start.needed;
  out.access.observer = start.observer;
  HIPPOCRYPT_TRY(auto server, start_product_server(encryption, settings, bundle.model.config,
                                                   bundle.converted->frozen, std::move(start)));
  out.note = std::move(server.note);
  out.service = std::move(server.service);
  out.transport = std::make_unique<protocol::InProcessTransport>(out.service);
  out.access.transport = out.transport.get();
  out.access.hints = std::make_shared<protocol::SharedHints>(std::move(server.hints), needed);
  return out;
}

Result<InProcessModel> InProcessModel::create(const federation::FederationConfig& config,
                                              model::ModelBundle bundle,
                                              const RandomFactory& random,
                                              const WorkObserver& observer) {
  federation::ServerStart start{needed_for_training(config, bundle.model.config->blocks)};
  start.observer = observer;
  if (config.encryption.uses_server()) start.random = make_random(random, "blind server");
  HIPPOCRYPT_TRY(auto local,
                 LocalServer::start(config.encryption, config.server, bundle, std::move(start)));
  HIPPOCRYPT_TRY(auto model, federation::SharedModel::create(config.encryption, std::move(bundle),
                                                             local.access));
  return InProcessModel{std::move(model), std::move(local.service), std::move(local.transport),
                        std::move(local.note)};
}

}  // namespace hippocrypt::actors
