#pragma once
// A hospital's way to its blind servers, from its own file.

#include <vector>

#include "actors/gateways/server_peer.hpp"
#include "federation/common/site_config.hpp"

namespace hippocrypt::app {

/// The blind servers of a hospital's file.
std::vector<actors::ServerPeer> server_peers(const federation::SiteFile& site);

}  // namespace hippocrypt::app
