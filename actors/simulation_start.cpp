#include "actors/simulation_start.hpp"

#include <utility>

#include "base/allocation.hpp"
#include "base/parallel.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/data/dealt_notes.hpp"
#include "federation/client/training/simulation_workers.hpp"
#include "federation/server/product_server.hpp"
#include "model/source/open_model.hpp"
#include "protocol/in_process_transport.hpp"

namespace hippocrypt::actors {

using federation::FederationConfig;

void tell_note(const SimulationOptions& options, const char* source, std::string text) {
  if (options.on_event) options.on_event(federation::metrics::note_or_warning(source, 0, text));
  if (!options.on_progress) return;
  options.on_progress({federation::ProgressKind::note, source, 0, 0, 0, std::move(text)});
}

Result<SharedStart> make_start(const SimulationOptions& options) {
  const FederationConfig& config = options.config;
  const std::string spec = config.model.path.string();
  // With the text side, which only hospitals need: without it none could start, and that should not
  // leave a run behind.
  const federation::Watcher watcher{
      [&options](const std::string& text) { tell_note(options, "model", text); },
      [&options] { return options.stop != nullptr && *options.stop; }};
  HIPPOCRYPT_TRY(auto bundle, federation::open_model_for(config.encryption, spec, watcher));
  const model::ModelConfig model_config = bundle.model.config;
  HIPPOCRYPT_TRY(auto adapter, federation::make_initial_adapter(config, model_config));
  SharedStart start{model_config, std::move(adapter), nullptr, nullptr, {}, {}, nullptr};
  HIPPOCRYPT_TRY(start.notes, federation::deal_notes(config));
  const std::size_t workers = simulation_workers(config, machine_threads());
  if (workers < config.hospitals.size()) {
    start.slots = std::make_shared<federation::WorkSlots>(workers);
  }
  limit_heaps(workers);
  start.weights = model::model_fingerprint(bundle);
  if (config.encryption.blind_head) model::offer_head(bundle.model);
  HIPPOCRYPT_TRY(auto residuals,
                 federation::residuals_for(config.encryption, bundle, machine_threads()));
  HIPPOCRYPT_TRY(auto key, federation::check_key_for(config.encryption, bundle));
  std::unique_ptr<protocol::ProductTransport> transport;
  if (config.encryption.uses_server()) {
    HIPPOCRYPT_TRY(auto server, federation::start_product_server(
                                    config.encryption, config.server, spec, model_config,
                                    weights_for_server(config.encryption, bundle.model.base),
                                    make_random(options.random, "blind server")));
    tell_note(options, "blind server", std::move(server.note));
    start.service = std::move(server.service);
    transport = std::make_unique<protocol::InProcessTransport>(start.service);
  }
  HIPPOCRYPT_TRY(start.model, federation::SharedModel::create(config.encryption, std::move(bundle),
                                                              std::move(residuals), transport.get(),
                                                              nullptr, std::move(key)));
  return start;
}

}  // namespace hippocrypt::actors
