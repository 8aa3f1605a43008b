#pragma once
// The page on which runs are started, followed and tried.

#include <filesystem>
#include <memory>

#include "cli/console/access.hpp"
#include "cli/console/routes.hpp"
#include "hippocrypt/result.hpp"
#include "net/http/http_server.hpp"

namespace hippocrypt::cli {

struct ConsoleOptions {
  std::filesystem::path runs = "runs";
  bool may_control = false;  ///< runs in which others take part, too
  std::string address = "127.0.0.1";
  std::optional<std::uint16_t> port;  ///< nothing: the usual one, or else any free one
  std::optional<net::HttpServerOptions::Tls> tls;
  std::optional<std::string> password;
  std::filesystem::path password_file;
  std::vector<std::string> allowed;  ///< folders that confined requests may read, too
};

/// Serves from its construction to its end.
class Console {
 public:
  /// Errors: invalid_config (an address other than loopback without certificate and password),
  /// those of HttpServer::start.
  static Result<std::unique_ptr<Console>> start(const ConsoleOptions& options);
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;

  /// What a browser opens; with the secret that lets it in, unless there is a password.
  std::string link() const;

 private:
  explicit Console(const ConsoleOptions& options);

  const ConsoleOptions options_;
  Access access_;
  Workplace workplace_;
  net::HttpRouter router_;
  std::unique_ptr<net::HttpServer> server_;  // its threads use all above
};

}  // namespace hippocrypt::cli
