#include "app/settings/network/hospital_servers.hpp"

#include "app/settings/network/site_endpoints.hpp"

namespace hippocrypt::app {

std::vector<actors::ServerPeer> server_peers(const federation::SiteFile& site) {
  std::vector<actors::ServerPeer> servers;
  for (const auto& server : site.hospital.servers) {
    servers.push_back({connector_options(site.tls, server.peer, net::Role::server), server.blocks});
  }
  return servers;
}

}  // namespace hippocrypt::app
