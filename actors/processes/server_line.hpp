#pragma once
// A hospital's blind servers, for single questions: text to be written, notes to be judged.

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/gateways/server_peer.hpp"
#include "federation/protocol/core/transport.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::actors {

/// `stop` must outlive the transport: once set, exchanges end. `note` hears of servers lost and
/// found. Errors: those of ServerConnections::start.
Result<std::unique_ptr<protocol::ProductTransport>> ask_servers(
    const std::vector<ServerPeer>& servers, const std::atomic<bool>& stop, OnNotice note);

}  // namespace hippocrypt::actors
