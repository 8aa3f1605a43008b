#include "cli/preflight/site_preflight.hpp"

#include <fmt/format.h>

#include "actors/processes/members.hpp"
#include "base/file_lock.hpp"
#include "base/machine_limits.hpp"
#include "cli/config/site_config.hpp"
#include "cli/network/site_endpoints.hpp"
#include "cli/preflight/certificate_checks.hpp"
#include "cli/preflight/forecast.hpp"
#include "cli/preflight/hospital_checks.hpp"
#include "cli/preflight/line_checks.hpp"
#include "cli/preflight/machine_checks.hpp"
#include "cli/preflight/model_checks.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::cli {
namespace {

using federation::PartyRole;

net::Role role_of(PartyRole role) {
  switch (role) {
    case PartyRole::hospital:
      return net::Role::hospital;
    case PartyRole::server:
      return net::Role::server;
    case PartyRole::aggregator:
      break;
  }
  return net::Role::aggregator;
}

OwnFiles own_files(const federation::SiteFile& site) {
  OwnFiles files;
  files.authority = site.tls.authority;
  files.certificate = site.tls.certificate;
  files.key = site.tls.key;
  files.revoked = site.tls.revoked;
  files.signing_key = site.hospital.signing_key;
  files.role = role_of(site.role);
  files.name = site.name;
  return files;
}

class Preflight {
 public:
  explicit Preflight(const PreflightOptions& options) : options_{options} {}

  std::vector<Check> run(WallTime now) {
    add(check_certificate(own_files(options_.site), now));
    const auto shape = check_model();
    if (shape && options_.site.role == PartyRole::hospital) check_data();
    if (shape) check_needs(*shape);
    check_members();
    check_listening();
    return std::move(checks_);
  }

 private:
  void add(std::vector<Check> checks) {
    for (auto& check : checks) checks_.push_back(std::move(check));
  }

  std::optional<model::ModelConfig> check_model() {
    const std::string path = options_.config.model.path.string();
    auto shape = model::open_config(path);
    if (!shape) {
      add({failed("model", shape.error().detail + "; correct model.path in the federation's file, "
                                                  "or the copy on this machine")});
      return std::nullopt;
    }
    const auto& config = *shape;
    add({passed("model",
                fmt::format("{}: {} blocks of width {}", path, config->blocks, config->hidden))});
    return std::move(shape).value();
  }

  /// What the hospital's run will read.
  void check_data() {
    const std::size_t index = hospital_index(options_.config, options_.site);
    add(check_notes(options_.config, index));
    add({check_account(options_.config, index)});
  }

  /// The hospitals' certificates, as the aggregator takes them.
  void check_members() {
    if (options_.site.role != PartyRole::aggregator) return;
    constexpr const char* name = "hospitals";
    const auto& tls = options_.site.tls;
    const auto authority = net::TrustAnchor::load(tls.authority, tls.revoked);
    if (!authority) return;  // the certificate's check has said so
    const auto members =
        actors::load_members(options_.config, options_.site.aggregator.certificates, *authority);
    if (!members) return add({failed(name, members.error().detail)});
    add({passed(name, fmt::format("{} certificates in {}", members->certificates.size(),
                                  options_.site.aggregator.certificates.string()))});
    for (const std::string& text : members->shut_out) add({warning(name, text)});
  }

  bool is_running() const {
    const auto& site = options_.site;
    return site.role == PartyRole::hospital && FileLock::is_held(site.hospital.folder / "lock");
  }

  void check_needs(const model::ModelConfig& shape) {
    const auto forecast = forecast_site(options_.site, options_.config, shape);
    if (!forecast) {
      add({failed("forecast", forecast.error().detail)});
      return;
    }
    add({is_running() ? skipped("memory", "'join' is running and has its share")
                      : check_memory(forecast->memory_bytes, available_memory())});
    check_folder(*forecast);
    if (options_.site.role != PartyRole::hospital) return;
    add(check_server_key(options_.config));
    const auto& hospital = options_.site.hospital;
    const auto& aggregator = hospital.aggregator;
    const auto greeting =
        check_peer(aggregator, net::Role::aggregator, forecast->aggregator, options_.line).greeting;
    if (options_.reach_out) {
      add({judge_settings(net::place_text(aggregator.host, aggregator.port), greeting,
                          options_.config)});
    }
    for (std::size_t i = 0; i < hospital.servers.size(); ++i) {
      check_server(hospital.servers[i], shape, forecast->servers[i]);
    }
  }

  void check_server(const federation::BlindServerPeer& server, const model::ModelConfig& shape,
                    const RoundNeeds& needs) {
    net::LineProbeOptions line = options_.line;
    if (!own_model_ && options_.reach_out) own_model_ = own_fingerprint(options_.config);
    const Result<Hash256> own = own_model_.value_or(Hash256{});
    const auto question = model_question(options_.config.encryption, shape, server.blocks.first,
                                         own ? *own : Hash256{});
    if (!question) return add({failed("model", question.error().detail)});
    line.question = *question;
    const auto answer = check_peer(server.peer, net::Role::server, needs, line).answer;
    if (!options_.reach_out) return;
    add({judge_model(net::place_text(server.peer.host, server.peer.port), answer, own)});
  }

  void check_folder(const SiteForecast& forecast) {
    switch (options_.site.role) {
      case PartyRole::hospital:
        add({check_disk(options_.site.hospital.folder, forecast.disk_bytes, "hints and state")});
        return;
      case PartyRole::server:
        if (options_.config.server.hint_cache.empty()) {
          add({skipped("disk", "no server.hint_cache: nothing is kept")});
        } else {
          add({check_disk(options_.config.server.hint_cache, forecast.disk_bytes, "hints")});
        }
        return;
      case PartyRole::aggregator:
        add({check_disk(options_.site.aggregator.runs, forecast.disk_bytes, "runs")});
        return;
    }
  }

  /// What the peer has said; its checks are added.
  LineChecks check_peer(const federation::PeerConfig& peer, net::Role role, const RoundNeeds& needs,
                        const net::LineProbeOptions& line) {
    if (!options_.reach_out) {
      add({skipped("port of " + net::place_text(peer.host, peer.port), "was not tried")});
      return {};
    }
    auto checked = check_line(connector_options(options_.site.tls, peer, role), needs, line);
    add(std::exchange(checked.checks, {}));
    return checked;
  }

  void check_listening() {
    const auto& site = options_.site;
    if (site.role == PartyRole::hospital) return;
    const auto& listen =
        site.role == PartyRole::server ? site.server.listen : site.aggregator.listen;
    add({check_own_port(listen.address, listen.port)});
  }

  const PreflightOptions& options_;
  std::vector<Check> checks_;
  std::optional<Result<Hash256>> own_model_;  ///< read once, before a server is asked
};

}  // namespace

std::vector<Check> preflight(const PreflightOptions& options, WallTime now) {
  return Preflight{options}.run(now);
}

}  // namespace hippocrypt::cli
