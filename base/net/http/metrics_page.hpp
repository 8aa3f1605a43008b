#pragma once
// GET /metrics on the loopback address, for Prometheus.

#include "base/net/http/http_server.hpp"

namespace hippocrypt::net {

struct MetricsPageOptions {
  std::uint16_t port = 0;                   ///< 0: any free one
  std::size_t max_connections = 16;         ///< one more closes the oldest
  std::chrono::milliseconds timeout{5000};  ///< of a request, and of its answer
};

/// `page` makes the body; it is called on several threads, and no longer once the server is gone.
/// Errors: unavailable (the port is taken, or may not be used).
Result<std::unique_ptr<HttpServer>> serve_metrics_page(const MetricsPageOptions& options,
                                                       std::function<std::string()> page);

}  // namespace hippocrypt::net
