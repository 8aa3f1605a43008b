#pragma once
// A hospital's way to its blind servers: a gateway, which is the actor that a server in the same
// process would be, and a connector to each.

#include <caf/actor_system.hpp>
#include <memory>
#include <vector>

#include "actors/gateways/link_messages.hpp"
#include "actors/gateways/server_peer.hpp"
#include "actors/gateways/server_routes.hpp"
#include "actors/interfaces.hpp"
#include "base/net/link/endpoints.hpp"

namespace hippocrypt::actors {

/// Its flush looks for requests that have waited too long.
using ServerGatewayActor = BlindServerActor::extend<caf::reacts_to<LinkEvent>>;

/// Takes the events of the link to server i from a LinkRelay of line i. An exchange is answered
/// with the server's frame, or with an error_reply when ServerRoutes gives it up: the deadline in
/// the options should be a little less than the transport's, which knows less of the cause.
ServerGatewayActor spawn_server_gateway(caf::actor_system& system, ServerRoutes::Options options);

class ServerConnections {
 public:
  /// `routes.servers` and `routes.on_connection` are filled in. Errors: those of Connector::start.
  static Result<std::unique_ptr<ServerConnections>> start(caf::actor_system& system,
                                                          const std::vector<ServerPeer>& servers,
                                                          ServerRoutes::Options routes);
  /// Ends the sessions, then the actor.
  ~ServerConnections();
  ServerConnections(const ServerConnections&) = delete;
  ServerConnections& operator=(const ServerConnections&) = delete;

  const BlindServerActor& actor() const { return actor_; }
  std::shared_ptr<const ServerDirectory> directory() const { return directory_; }
  /// Of all connectors. Errors: the first one's.
  Status reload();

 private:
  ServerConnections() = default;
  BlindServerActor actor_;
  std::shared_ptr<ServerDirectory> directory_ = std::make_shared<ServerDirectory>();
  std::vector<std::unique_ptr<net::Connector>> connectors_;
};

}  // namespace hippocrypt::actors
