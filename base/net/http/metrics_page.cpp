#include "base/net/http/metrics_page.hpp"

#include <utility>

namespace hippocrypt::net {
namespace {

using Page = std::function<std::string()>;

HttpAnswer plain(int status, std::string body) {
  return {status, "text/plain; version=0.0.4; charset=utf-8", std::move(body)};
}

HttpAnswer answer_to(const HttpExchange& request, const Page& page) {
  if (request.has_body()) return plain(413, "requests must not have a body\n");
  const std::string_view host = request.header("Host");
  if (!host.empty() && !is_this_machine(host)) {
    return plain(421, "request it as 127.0.0.1 or localhost\n");
  }
  const std::string_view target = request.target();
  if (target.substr(0, target.find('?')) != "/metrics") {
    return plain(404, "there is only /metrics\n");
  }
  if (request.method() != "GET" && request.method() != "HEAD") {
    HttpAnswer refusal = plain(405, "only GET and HEAD\n");
    refusal.headers["Allow"] = "GET, HEAD";
    return refusal;
  }
  return plain(200, page());
}

}  // namespace

Result<std::unique_ptr<HttpServer>> serve_metrics_page(const MetricsPageOptions& options,
                                                       Page page) {
  HttpServerOptions http;
  http.name = "the metrics page";
  http.port = options.port;
  http.max_connections = options.max_connections;
  http.timeout = http.body_timeout = options.timeout;
  http.keeps_alive = false;
  return HttpServer::start(http, [page = std::move(page)](HttpExchange& exchange) {
    exchange.answer(answer_to(exchange, page));
  });
}

}  // namespace hippocrypt::net
