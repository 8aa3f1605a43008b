#pragma once
// A ProductTransport over CAF: a blocking request to the blind server's actor.

#include <atomic>
#include <caf/actor_system.hpp>
#include <chrono>

#include "actors/interfaces.hpp"
#include "actors/server_directory.hpp"
#include "federation/protocol/core/transport.hpp"

namespace hippocrypt::actors {

/// For any number of threads. `stop` must outlive it: once set, exchanges end with Errc::cancelled.
class CafTransport final : public protocol::ProductTransport {
 public:
  /// `directory` is null for a server in this process.
  CafTransport(caf::actor_system& system, BlindServerActor server, std::chrono::seconds deadline,
               const std::atomic<bool>& stop,
               std::shared_ptr<const ServerDirectory> directory = {});
  /// Errors: cancelled, deadline (no answer in time), unavailable (the server is gone).
  Result<SharedBytes> exchange(SharedBytes request) override;
  std::string server_name(std::uint32_t block) const override;
  std::uint64_t connections() const override { return directory_->connections; }

 private:
  caf::actor_system& system_;
  BlindServerActor server_;
  std::chrono::seconds deadline_;
  const std::atomic<bool>& stop_;
  std::shared_ptr<const ServerDirectory> directory_;
};

}  // namespace hippocrypt::actors
