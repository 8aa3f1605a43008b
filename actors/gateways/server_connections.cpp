#include "actors/gateways/server_connections.hpp"

#include <caf/all.hpp>
#include <string>
#include <utility>

#include "actors/actor_threads.hpp"

namespace hippocrypt::actors {
namespace {

constexpr std::chrono::milliseconds look_every{500};

void hear(ServerRoutes& routes, const LinkEvent& event) {
  switch (event.kind) {
    case LinkEvent::Kind::up:
      return routes.up(event.line, event.link);
    case LinkEvent::Kind::message:
      return routes.hear(event.line, event.link, event.inbound.message);
    case LinkEvent::Kind::down:
      return routes.down(event.line, event.link, event.reason);
    case LinkEvent::Kind::cut:
    case LinkEvent::Kind::refused:
      return routes.cut(event.line, event.reason);
    case LinkEvent::Kind::resumed:
      return routes.resumed(event.line);
    case LinkEvent::Kind::replaced:  // it has gone down or been refused before
      return;
  }
}

struct ServerGatewayState {
  static constexpr const char* name = "server_gateway";
  std::unique_ptr<ServerRoutes> routes;
};

ServerGatewayActor::behavior_type server_gateway(
    ServerGatewayActor::stateful_pointer<ServerGatewayState> self, ServerRoutes::Options options) {
  self->state.routes = std::make_unique<ServerRoutes>(std::move(options));
  self->delayed_send(self, look_every, flush_atom::value);
  return {
      [self](exchange_atom, const Frame& request) {
        auto reply = self->make_response_promise<Frame>();
        self->state.routes->ask(
            request.bytes,
            [reply](SharedBytes bytes) mutable { reply.deliver(Frame{std::move(bytes)}); },
            ServerRoutes::Clock::now());
        return reply;
      },
      [self](flush_atom) {
        self->state.routes->expire(ServerRoutes::Clock::now());
        self->delayed_send(self, look_every, flush_atom::value);
      },
      [self](const LinkEvent& event) { hear(*self->state.routes, event); },
  };
}

}  // namespace

ServerGatewayActor spawn_server_gateway(caf::actor_system& system, ServerRoutes::Options options) {
  return system.spawn(server_gateway, std::move(options));
}

Result<std::unique_ptr<ServerConnections>> ServerConnections::start(
    caf::actor_system& system, const std::vector<ServerPeer>& servers,
    ServerRoutes::Options routes) {
  routes.servers.clear();
  for (const ServerPeer& server : servers) {
    const auto& at = server.connector;
    routes.servers.push_back({net::place_text(at.host, at.port), server.blocks});
  }
  std::unique_ptr<ServerConnections> all{new ServerConnections};
  all->directory_->servers = routes.servers;
  routes.on_connection = [directory = all->directory_] { ++directory->connections; };
  const ServerGatewayActor gateway = spawn_server_gateway(system, std::move(routes));
  all->actor_ = gateway;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    HIPPOCRYPT_TRY(auto connector, net::Connector::start(servers[i].connector,
                                                         std::make_shared<LinkRelay>(gateway, i)));
    all->connectors_.push_back(std::move(connector));
  }
  return all;
}

ServerConnections::~ServerConnections() {
  connectors_.clear();
  end_actors(actor_);
}

Status ServerConnections::reload() {
  Status first;
  for (const auto& connector : connectors_) {
    Status status = connector->reload();
    if (!status && first) first = std::move(status);
  }
  return first;
}

}  // namespace hippocrypt::actors
