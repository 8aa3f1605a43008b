#include "base/net/http/router.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace hippocrypt::net {
namespace {

std::vector<std::string> split(const std::string& path) {
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin < path.size();) {
    const std::size_t end = std::min(path.find('/', begin + 1), path.size());
    parts.push_back(path.substr(begin, end - begin));
    begin = end;
  }
  return parts;
}

/// The names at the stars; nothing where the path is another.
std::optional<std::vector<std::string>> match(const std::vector<std::string>& pattern,
                                              const std::vector<std::string>& path) {
  if (pattern.size() != path.size()) return std::nullopt;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (pattern[i] == "/*") {
      names.push_back(path[i].substr(1));
    } else if (pattern[i] != path[i]) {
      return std::nullopt;
    }
  }
  return names;
}

}  // namespace

std::string HttpCall::parameter(const std::string& name) const {
  const auto found = query.find(name);
  return found == query.end() ? std::string{} : found->second;
}

void HttpRouter::add(std::string method, const std::string& pattern, Handler handler) {
  routes_.push_back({std::move(method), split(pattern), std::move(handler)});
}

void HttpRouter::handle(HttpExchange& exchange) const {
  auto target = parse_target(exchange.target());
  if (!target) {
    exchange.answer({400, "text/plain; charset=utf-8", target.error().detail + '\n'});
    return;
  }
  const auto path = split(target->path);
  const std::string_view method = exchange.method() == "HEAD" ? "GET" : exchange.method();
  std::string allowed;
  for (const Route& route : routes_) {
    auto names = match(route.parts, path);
    if (!names) continue;
    allowed += allowed.empty() ? "" : ", ";
    allowed += route.method == "GET" ? "GET, HEAD" : route.method;
    if (route.method != method) continue;
    HttpCall call{exchange, std::move(*names), std::move(target->query)};
    return route.handler(call);
  }
  if (allowed.empty() && fallback_) {
    HttpCall call{exchange, {}, std::move(target->query)};
    return fallback_(call);
  }
  if (allowed.empty()) return exchange.answer({.status = 404, .body = "there is no such page\n"});
  exchange.answer(
      {.status = 405, .body = "another method is due\n", .headers = {{"Allow", allowed}}});
}

}  // namespace hippocrypt::net
