#include "actors/processes/server_line.hpp"

#include <caf/all.hpp>
#include <chrono>
#include <utility>

#include "actors/actor_threads.hpp"
#include "actors/caf_transport.hpp"
#include "actors/gateways/server_connections.hpp"

namespace hippocrypt::actors {
namespace {

/// Longer than ServerRoutes waits, which says more about what is wrong.
constexpr std::chrono::seconds deadline{600};
/// Somebody waits for these answers, and no budget is lost if they fail.
constexpr std::chrono::seconds lost_server_patience{20};

class ServerLine final : public protocol::ProductTransport {
 public:
  ~ServerLine() override { *is_over_ = true; }
  Status open(const std::vector<ServerPeer>& servers, OnNotice note,
              const std::atomic<bool>& stop) {
    ServerRoutes::Options routes;
    routes.patience = lost_server_patience;
    // That the line ends with the program is no news.
    routes.note = [note = std::move(note), is_over = is_over_](const Notice& notice) {
      if (!*is_over) note(notice);
    };
    HIPPOCRYPT_TRY(connections_, ServerConnections::start(threads_.system, servers, routes));
    transport_ = std::make_unique<CafTransport>(threads_.system, connections_->actor(), deadline,
                                                stop, connections_->directory());
    return {};
  }
  Result<SharedBytes> exchange(SharedBytes request) override {
    return transport_->exchange(std::move(request));
  }
  std::string server_name(std::uint32_t block) const override {
    return transport_->server_name(block);
  }
  std::uint64_t connections() const override { return transport_->connections(); }

 private:
  const std::shared_ptr<std::atomic<bool>> is_over_ = std::make_shared<std::atomic<bool>>(false);
  ActorThreads threads_;
  std::unique_ptr<ServerConnections> connections_;
  std::unique_ptr<CafTransport> transport_;
};

}  // namespace

Result<std::unique_ptr<protocol::ProductTransport>> ask_servers(
    const std::vector<ServerPeer>& servers, const std::atomic<bool>& stop, OnNotice note) {
  auto line = std::make_unique<ServerLine>();
  HIPPOCRYPT_TRY_VOID(line->open(servers, std::move(note), stop));
  return std::unique_ptr<protocol::ProductTransport>{std::move(line)};
}

}  // namespace hippocrypt::actors
