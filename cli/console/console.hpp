#pragma once
// The page on which runs are started, followed and tried.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

struct ConsoleOptions {
  std::string runs = "runs";
  bool may_control = false;  ///< runs in which others take part, too
  std::string address = "127.0.0.1";
  std::optional<std::uint16_t> port;            ///< nothing: the usual one, or else any free one
  std::string certificate, key, password_file;  ///< empty: none
  std::vector<std::string> allowed;             ///< folders that confined requests may read, too
};

/// Prints the link that a browser opens, and serves until SIGINT or SIGTERM. The link holds the
/// secret that lets the browser in, unless there is a password. Errors: invalid_config (a short
/// password, or an address other than loopback without certificate and password), those of
/// read_text_file and HttpServer::start.
Status serve_console(const ConsoleOptions& options);

}  // namespace hippocrypt::cli
