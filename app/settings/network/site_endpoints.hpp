#pragma once
// From what a party's file says to the options of its listener or its connections.

#include "base/net/link/endpoints.hpp"
#include "federation/common/site_config.hpp"

namespace hippocrypt::app {

net::TlsFiles tls_files(const federation::TlsConfig& tls);
net::ListenerOptions listener_options(const federation::TlsConfig& tls,
                                      const federation::ListenConfig& listen);
/// To a peer that must have `role`.
net::ConnectorOptions connector_options(const federation::TlsConfig& tls,
                                        const federation::PeerConfig& peer, net::Role role);

}  // namespace hippocrypt::app
