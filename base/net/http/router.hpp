#pragma once
// Finds the handler of a request by its method and path.

#include <string>
#include <vector>

#include "base/net/http/exchange.hpp"

namespace hippocrypt::net {

/// A request whose path has been understood.
struct HttpCall {
  HttpExchange& exchange;
  std::vector<std::string> names;  ///< what the stars of the pattern stand for
  std::map<std::string, std::string> query;

  /// Empty where the query does not have it.
  std::string parameter(const std::string& name) const;
};

class HttpRouter {
 public:
  using Handler = std::function<void(HttpCall& call)>;

  /// In `pattern`, a star is one part of the path: /api/runs/*/stop. GET answers HEAD, too.
  void add(std::string method, const std::string& pattern, Handler handler);
  /// Leaves the paths that no pattern matches to `handler`.
  void add_fallback(Handler handler) { fallback_ = std::move(handler); }
  /// Answers 400, 404 and 405 itself.
  void handle(HttpExchange& exchange) const;

 private:
  struct Route {
    std::string method;
    std::vector<std::string> parts;
    Handler handler;
  };
  std::vector<Route> routes_;
  Handler fallback_;
};

}  // namespace hippocrypt::net
