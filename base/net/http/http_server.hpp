#pragma once
// HTTP/1.1 for pages and programs on this machine, or behind TLS for others.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "base/net/http/exchange.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::net {

struct HttpServerOptions {
  std::string name = "the page";  ///< what is served, for messages
  std::string address = "127.0.0.1";
  std::uint16_t port = 0;  ///< 0: any free one
  struct Tls {
    std::filesystem::path certificate, key;  ///< PEM
  };
  std::optional<Tls> tls;
  std::size_t max_connections = 16;                ///< one more closes the oldest
  std::size_t max_head_bytes = 8192;               ///< of a request without its body
  std::chrono::milliseconds timeout{5000};         ///< of a request's head and its answer
  std::chrono::milliseconds body_timeout{60'000};  ///< of each piece of a body, either way
  bool keeps_alive = true;  ///< takes several requests from a connection, as browsers like it
  /// One connection too many closes the one that has been idle longest, or else is itself closed.
  bool closes_only_idle = false;
};

/// Serves from its construction to its end. Every connection has a thread of its own.
class HttpServer {
 public:
  /// The handler is called on several threads at once, and no longer once the server is gone. If it
  /// throws, that connection ends. Errors: unavailable (the port is taken, or may not be used),
  /// invalid_config (the address, certificate or key).
  static Result<std::unique_ptr<HttpServer>> start(const HttpServerOptions& options,
                                                   HttpHandler handler);
  /// Closes all connections and waits for their handlers.
  virtual ~HttpServer() = default;
  /// Where it listens.
  virtual std::uint16_t port() const = 0;
};

}  // namespace hippocrypt::net
