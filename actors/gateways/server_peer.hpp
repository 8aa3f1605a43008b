#pragma once
// How a hospital reaches one blind server, and which layers that server computes.

#include "base/net/link/endpoints.hpp"
#include "federation/protocol/core/block_range.hpp"

namespace hippocrypt::actors {

struct ServerPeer {
  net::ConnectorOptions connector;
  protocol::BlockRange blocks;
};

}  // namespace hippocrypt::actors
