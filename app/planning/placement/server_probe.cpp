#include "app/planning/placement/server_probe.hpp"

#include <algorithm>
#include <cmath>

#include "actors/processes/server_line.hpp"
#include "app/settings/network/hospital_servers.hpp"
#include "base/net/probe/line_probe.hpp"
#include "federation/protocol/client/server_setup.hpp"
#include "federation/protocol/client/tile_exchange.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

/// With it, a setup comes without hints.
class NoHints final : public protocol::HintKeeper {
 public:
  Status provide(protocol::ServerSetup&, protocol::ProductTransport&) override { return {}; }
};

Result<federation::ServerLine> measure_line(const net::ConnectorOptions& peer) {
  net::LineProbeOptions options;
  options.each_way = std::chrono::seconds{1};
  const auto probe = std::make_shared<net::LineProbe>(options);
  HIPPOCRYPT_TRY(const auto connector, net::Connector::start(peer, probe));
  HIPPOCRYPT_TRY(const net::LineReport report, probe->measure());
  return federation::ServerLine{report.up_bytes_per_s, report.down_bytes_per_s,
                                std::chrono::duration<double>{report.round_trip}.count()};
}

/// What a product takes beyond its time on the line, for one weight and token.
Result<double> measure_product(const protocol::ServerSetup& setup,
                               protocol::ProductTransport& server, std::uint32_t block,
                               const federation::ServerLine& line) {
  const protocol::TileKind kind{{block, model::LinearGroup::gate_up}, protocol::Direction::forward};
  const auto in = static_cast<double>(setup.product(kind).inputs);
  const auto out = static_cast<double>(setup.product(kind).outputs);
  const crypto::WireFormat wire = setup.params().wire();
  const double on_line = (in * wire.upload_bits / line.up_bytes_per_s +
                          out * wire.download_bits / line.down_bytes_per_s) /
                         8;
  const double tokens = std::floor(std::clamp(0.3 / on_line, 16.0, 512.0));
  double shortest = HUGE_VAL;
  for (std::uint64_t id = 1; id <= 3; ++id) {
    const protocol::ProductRequest request{setup.ids(kind, id), static_cast<std::uint32_t>(in),
                                           static_cast<std::uint32_t>(tokens),
                                           static_cast<std::uint8_t>(wire.upload_bits)};
    const SharedBytes frame{protocol::encode(request, Bytes(request.body_bytes()))};
    const double start = steady_seconds();
    HIPPOCRYPT_TRY(const SharedBytes reply, server.exchange(frame));
    shortest = std::min(shortest, steady_seconds() - start);
    HIPPOCRYPT_TRY_VOID(protocol::open_answer(*reply));
  }
  return std::max(0.0, shortest - line.round_trip_s - tokens * on_line) / (tokens * in * out);
}

}  // namespace

Result<Hash256> own_fingerprint(const federation::FederationConfig& config, bool with_head) {
  const std::string path = config.model.path.string();
  if (model::is_hospital_part(path)) {
    HIPPOCRYPT_TRY(const auto hospital, model::load_hospital_part(path));
    return with_head ? hospital.part.weights_with_head : hospital.part.weights;
  }
  return model::open_fingerprint(path, with_head);
}

Status probe_server(const federation::SiteFile& site, const federation::FederationConfig& config,
                    const model::ModelConfig& shape, const std::atomic<bool>& stop,
                    federation::Circumstances& given) {
  auto servers = server_peers(site);
  for (auto& each : servers) each.connector.is_beside = true;  // a run may be under way
  HIPPOCRYPT_TRY(const auto line, measure_line(servers.front().connector));
  HIPPOCRYPT_TRY(const auto server, actors::ask_servers(servers, stop, [](const Notice&) {}));
  HIPPOCRYPT_TRY(const auto params, params_of(config.encryption));
  HIPPOCRYPT_TRY(const Hash256 weights, own_fingerprint(config));
  HIPPOCRYPT_TRY(
      const auto setup,
      protocol::ServerSetup::fetch(*server, params, shape, std::make_shared<NoHints>(), weights));
  const std::uint32_t first = servers.front().blocks.first;
  HIPPOCRYPT_TRY(given.speeds.server_weight,
                 measure_product(*setup, *server, first < shape->blocks ? first : 0, line));
  given.line = line;
  return {};
}

}  // namespace hippocrypt::app
