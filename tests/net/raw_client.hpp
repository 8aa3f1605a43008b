#pragma once
// HTTP as raw sockets see it.

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <string_view>

#include "tests/net/link/relay.hpp"

namespace hippocrypt::net {

/// A client that sends what it is told to.
class Client {
 public:
  explicit Client(std::uint16_t port) : fd_{loopback_socket(port)} { EXPECT_GE(fd_, 0); }
  ~Client() { ::close(fd_); }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  /// Less may arrive: a server may have had enough.
  void send(std::string_view text) const {
    while (!text.empty()) {
      const auto sent = ::send(fd_, text.data(), text.size(), MSG_NOSIGNAL);
      if (sent <= 0) return;
      text.remove_prefix(static_cast<std::size_t>(sent));
    }
  }
  /// All until the server closes.
  std::string receive() const { return receive_until({}); }
  /// All until `end` has come.
  std::string receive_until(std::string_view end) const {
    std::string all;
    char buffer[4096];
    for (ssize_t got = 0; (got = ::recv(fd_, buffer, sizeof buffer, 0)) > 0;) {
      all.append(buffer, static_cast<std::size_t>(got));
      if (!end.empty() && all.find(end) != std::string::npos) break;
    }
    return all;
  }

 private:
  int fd_;
};

}  // namespace hippocrypt::net
