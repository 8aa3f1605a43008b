#include "app/settings/network/site_endpoints.hpp"

#include "app/settings/network/environment_proxy.hpp"

namespace hippocrypt::app {

net::TlsFiles tls_files(const federation::TlsConfig& tls) {
  return {tls.authority, tls.certificate, tls.key, tls.revoked, tls.party};
}

net::ListenerOptions listener_options(const federation::TlsConfig& tls,
                                      const federation::ListenConfig& listen) {
  net::ListenerOptions options;
  options.tls = tls_files(tls);
  options.address = listen.address;
  options.port = listen.port;
  return options;
}

net::ConnectorOptions connector_options(const federation::TlsConfig& tls,
                                        const federation::PeerConfig& peer, net::Role role) {
  net::ConnectorOptions options;
  options.tls = tls_files(tls);
  options.host = peer.host;
  options.port = peer.port;
  options.role = role;
  options.server_name = peer.server_name;
  options.proxy = peer.proxy.empty() ? environment_proxy(peer.host, peer.port) : peer.proxy;
  options.proxy_password = peer.proxy_password;
  return options;
}

}  // namespace hippocrypt::app
