#pragma once
// Connects to a host that may have several addresses, of which some may lead nowhere.

#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/net/link/loop.hpp"
#include "base/net/link/tls_stream.hpp"

namespace hippocrypt::net {

/// An attempt at one address begins a moment after the last one, IPv6 and IPv4 in turn, and the
/// first that answers wins (RFC 8305). On the loop's thread only.
class Dialer : public std::enable_shared_from_this<Dialer> {
 public:
  using Endpoint = asio::ip::tcp::endpoint;
  /// The socket, or why there is none. Not called after cancel().
  using Done = std::function<void(ErrorCode, Socket)>;

  Dialer(std::shared_ptr<Loop> loop, Done done);
  void dial(const std::string& host, std::uint16_t port);
  /// The same of addresses that are known.
  void dial(const std::vector<Endpoint>& found);
  void cancel();

 private:
  void try_next();
  void on_answer(const std::shared_ptr<Socket>& socket, ErrorCode error);
  void finish(ErrorCode error, Socket socket);

  const std::shared_ptr<Loop> loop_;
  Done done_;  // empty: it is over
  std::vector<Endpoint> endpoints_;
  std::size_t next_ = 0;
  std::vector<std::shared_ptr<Socket>> pending_;
  std::optional<ErrorCode> first_error_;
  asio::steady_timer pause_;
};

/// The addresses of both families in turn, beginning with that of the first; each family keeps its
/// order.
std::vector<Dialer::Endpoint> in_turn(const std::vector<Dialer::Endpoint>& found);

}  // namespace hippocrypt::net
