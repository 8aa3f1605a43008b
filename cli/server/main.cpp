// hippocrypt-server: the blind server of a real federation, from a TOML.

#include <fmt/format.h>

#include <iostream>

#include "actors/processes/server_process.hpp"
#include "app/common/interrupt.hpp"
#include "app/settings/network/site_endpoints.hpp"
#include "app/settings/site_config.hpp"
#include "base/resident_memory.hpp"
#include "cli/server/server_page.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/program.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/service.hpp"
#include "cli/support/version.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/server/served_models.hpp"

namespace hippocrypt::cli {
namespace {

struct ServerFlags {
  std::string site;
  std::vector<std::string> overrides;
  std::optional<std::uint16_t> metrics_port;
  LogFlag log;
};

Result<federation::ServedModels> open_models(const federation::FederationConfig& config,
                                             const federation::SiteFile& site, Progress& log) {
  std::vector<federation::ModelToServe> models;
  for (const auto& model : site.server.models) {
    models.push_back({model.path.string(), model.blocks});
  }
  const WorkObserver observer{[&log](const Notice& notice) { log.note(notice); },
                              [] { return interrupt_flag().load(); }};
  HIPPOCRYPT_TRY(auto served, federation::serve_models(config, models, {}, observer));
  for (const std::string& note : served.notes) log.note(Notice::info("serving", note));
  return served;
}

actors::ServerProcessOptions process_options(const federation::FederationConfig& config,
                                             const federation::SiteFile& site, Progress& log) {
  actors::ServerProcessOptions options;
  options.listen = listener_options(site.tls, site.server.listen);
  const auto& limits = site.server.limits;
  options.listen.sessions = limits.sessions;
  options.listen.messages_per_s = limits.messages_per_s;
  options.listen.memory_bytes = limits.memory_bytes;
  options.listen.limits.inbound_messages = limits.queue;
  options.hospitals = config.hospital_names();
  options.certificates = site.server.certificates;
  options.counters = std::make_shared<actors::IngressCounters>();
  options.stop = &install_interrupt_handler();
  options.reload = &install_reload_handler();
  say_ready();
  options.log = [&log](const Notice& notice) { log.note(notice); };
  options.on_listening = [&log, address = site.server.listen.address](std::uint16_t port) {
    log.note(Notice::info("listening", "listening on " + net::place_text(address, port)));
  };
  return options;
}

Status serve(const ServerFlags& flags) {
  HIPPOCRYPT_TRY(const auto site,
                 load_site_of(federation::PartyRole::server, flags.site, flags.overrides));
  HIPPOCRYPT_TRY(const auto config, load_federation_of(site));
  if (!config.encryption.uses_server()) {
    return Error{Errc::invalid_config,
                 site.federation.string() + ": encryption.oracle = \"" +
                     to_string(config.encryption.oracle) +
                     "\": the hospitals of this federation use no blind server"};
  }
  Progress log{
      std::cerr,
      {.format = flags.log.format() == LogFormat::json ? LogFormat::json : LogFormat::timed}};
  auto options = process_options(config, site, log);
  ServerPage page{options.counters, ServerPage::Clock::now()};
  const auto text = [&page] { return page.text(ServerPage::Clock::now(), resident_bytes()); };
  HIPPOCRYPT_TRY(const auto metrics, serve_metrics(flags.metrics_port, text, log, "metrics at"));
  auto opened = open_models(config, site, log);
  if (!opened && opened.error().code == Errc::cancelled) {
    log.note(Notice::info("serving", "stopped; the next start continues with the stored hints"));
    return {};
  }
  HIPPOCRYPT_TRY(auto served, std::move(opened));
  for (const auto& warning : federation::setting_warnings(config)) log.note(warning);
  options.service = std::move(served.service);
  HIPPOCRYPT_TRY_VOID(actors::run_server(options));
  log.note(Notice::info("serving", "stopped"));
  return {};
}

int run(int argc, const char* const* argv) {
  install_reload_handler();  // `systemctl reload` may come at once
  prepare_process();
  CLI::App app{
      "The blind server of a federation: computes the frozen base model's matrix products on the "
      "hospitals' encrypted activations, which it cannot read."};
  app.name("hippocrypt-server");
  app.set_version_flag("--version", [] { return version_text(); });
  app.footer(
      "Serves until SIGTERM or Ctrl-C, and then finishes what it is computing; SIGHUP reloads\n"
      "certificates and the revocation list.\n"
      "Example:\n  hippocrypt-server site.toml --metrics-port 9100");
  ServerFlags flags;
  int exit_code = exit_ok;
  add_required(app, "site", flags.site, "Site file (TOML) of this server");
  add_repeatable(app, "--set", flags.overrides,
                 "Override a setting of the site file, such as listen.port=0; repeatable");
  add_metrics_port(app, flags.metrics_port);
  flags.log.add_to(app);
  app.callback([&] {
    const Status status = serve(flags);
    exit_code = status ? exit_ok : log_error(flags.log.format(), status.error());
  });
  return run_program(app, argc, argv, exit_code);
}

}  // namespace
}  // namespace hippocrypt::cli

int main(int argc, char** argv) { return hippocrypt::cli::run(argc, argv); }
