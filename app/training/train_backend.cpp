#include "app/training/train_backend.hpp"

#include <utility>

#include "actors/in_process_model.hpp"
#include "actors/processes/server_line.hpp"
#include "app/inference/session/hint_maker.hpp"
#include "app/settings/network/hospital_servers.hpp"
#include "base/parallel.hpp"
#include "federation/client/backend/caught_server.hpp"
#include "federation/common/needed_for_run.hpp"

namespace hippocrypt::app {
namespace {

Result<TrainingBackend> connect_remote_server(const TrainOptions& options,
                                              const federation::SiteFile& site,
                                              model::ModelBundle bundle,
                                              const federation::Watcher& watcher) {
  const federation::FederationConfig& config = options.config;
  HIPPOCRYPT_TRY_VOID(federation::check_server_not_caught(site.hospital.folder));
  const std::string unchecked = federation::unchecked_server_warning(config);
  if (!unchecked.empty()) watcher.note(Notice::warning("unchecked_server", unchecked));
  auto servers = server_peers(site);
  for (actors::ServerPeer& server : servers) {
    server.connector.is_beside = true;  // The hospital may have other runs.
    watcher.note(Notice::info(
        "backend",
        "blind server: " + net::place_text(server.connector.host, server.connector.port)));
  }
  TrainingBackend backend;
  HIPPOCRYPT_TRY(backend.server, actors::ask_servers(servers, *options.stop, watcher.note,
                                                     actors::ServerUse::training));
  const federation::ServerAccess access{
      backend.server.get(),
      site_hints(site.hospital, config, HintUse::training, watcher.observer()),
      needed_for_training(config, bundle.model.config->blocks).has_backward(), watcher.observer()};
  HIPPOCRYPT_TRY(backend.model,
                 federation::SharedModel::create(config.encryption, std::move(bundle), access));
  return backend;
}

}  // namespace

Result<model::ModelBundle> open_training_model(const TrainOptions& options,
                                               const federation::Watcher& watcher) {
  const std::string spec = options.config.model.path.string();
  if (options.server_site && model::is_hospital_part(spec)) return model::open_hospital_model(spec);
  return open_run_model(options.config, watcher, options.resources.engine);
}

Result<TrainingBackend> connect_training_backend(const TrainOptions& options,
                                                 model::ModelBundle bundle,
                                                 const federation::Watcher& watcher) {
  if (options.server_site)
    return connect_remote_server(options, *options.server_site, std::move(bundle), watcher);
  HIPPOCRYPT_TRY(auto local, actors::InProcessModel::create(options.config, std::move(bundle),
                                                            options.random, watcher.observer()));
  if (local.server) watcher.note(Notice::info("backend", "blind server: " + local.server_note));
  return TrainingBackend{std::move(local.server), std::move(local.model)};
}

federation::HospitalOptions solo_options(const TrainOptions& options,
                                         const std::filesystem::path& folder) {
  auto own = federation::HospitalOptions::in_run(
      std::make_shared<const federation::FederationConfig>(options.config), options.hospital,
      folder);
  own.resources = options.resources;
  own.random = make_random(options.random, options.config.hospitals[options.hospital].name);
  own.interrupt = options.stop;
  own.threads = machine_threads();
  if (options.resume) own.ledger_mode = privacy::LedgerMode::must_exist;
  return own;
}

}  // namespace hippocrypt::app
