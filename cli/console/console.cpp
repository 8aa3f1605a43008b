#include "cli/console/console.hpp"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <iostream>

#include "base/file.hpp"
#include "base/net/http/http_server.hpp"
#include "base/net/link/place.hpp"
#include "cli/console/access.hpp"
#include "cli/console/assets.hpp"
#include "cli/console/routes.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::uint16_t console_port = 8470;
constexpr std::size_t most_password_bytes = 4096;

/// The file's first line.
Result<std::string> password_in(const std::string& file) {
  HIPPOCRYPT_TRY(std::string password, read_text_file(file, most_password_bytes));
  password.resize(std::min(password.find_first_of("\r\n"), password.size()));
  constexpr std::size_t fewest = 8;
  if (password.size() >= fewest) return password;
  return Error{Errc::invalid_config,
               file + ": the password in its first line is too short; use at least 8 characters"};
}

bool is_loopback(const std::string& address) {
  return address.starts_with("127.") || address == "::1";
}

Status check(const ConsoleOptions& options) {
  const bool is_protected = !options.certificate.empty() && !options.password_file.empty();
  if (is_loopback(options.address) || is_protected) return {};
  return Error{Errc::invalid_config,
               "--address " + options.address +
                   " lets other machines in, which takes --certificate, --key and "
                   "--password-file; or leave it out and reach this machine through ssh -L"};
}

AllowedPaths allowed_paths_of(const ConsoleOptions& options) {
  std::vector<std::filesystem::path> secrets;
  if (!options.certificate.empty()) secrets.emplace_back(options.key);
  if (!options.password_file.empty()) secrets.emplace_back(options.password_file);
  return AllowedPaths{{!options.password_file.empty(),
                       options.runs,
                       {options.allowed.begin(), options.allowed.end()},
                       std::move(secrets)}};
}

Result<std::unique_ptr<net::HttpServer>> start_listening(const ConsoleOptions& options,
                                                         Access& access,
                                                         const net::HttpRouter& router) {
  net::HttpServerOptions http;
  http.name = "the console";
  http.address = options.address;
  http.port = options.port.value_or(console_port);
  if (!options.certificate.empty()) http.tls = {options.certificate, options.key};
  http.max_connections = 64;
  http.timeout = std::chrono::seconds{30};
  const auto handler = [&access, &router](net::HttpExchange& exchange) {
    if (access.admit(exchange)) router.handle(exchange);
  };
  auto server = net::HttpServer::start(http, handler);
  if (!server && server.error().code == Errc::unavailable && !options.port) {
    http.port = 0;  // another console is at the usual one
    server = net::HttpServer::start(http, handler);
  }
  return server;
}

}  // namespace

Status serve_console(const ConsoleOptions& options) {
  std::optional<std::string> password;
  if (!options.password_file.empty()) {
    HIPPOCRYPT_TRY(password, password_in(options.password_file));
  }
  HIPPOCRYPT_TRY_VOID(check(options));
  ::setenv("OMP_WAIT_POLICY", "passive", 0);  // for the trainings that it starts
  sigset_t ends;
  sigemptyset(&ends);
  sigaddset(&ends, SIGINT);
  sigaddset(&ends, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &ends, nullptr);  // of all threads, for they come later

  const bool is_encrypted = !options.certificate.empty();
  Access access{{password, is_encrypted}};
  Workplace workplace{options.runs, options.may_control, allowed_paths_of(options)};
  net::HttpRouter router;
  add_assets(router);
  add_run_routes(router, workplace);
  add_budget_routes(router, workplace);
  add_training_routes(router, workplace);
  add_note_routes(router, workplace);
  add_download_routes(router, workplace);
  add_job_routes(router, workplace);
  add_review_routes(router, workplace);
  add_study_routes(router, workplace);
  add_playground_routes(router, workplace);
  // The server comes last, because its threads use all of the above.
  HIPPOCRYPT_TRY(const auto server, start_listening(options, access, router));
  std::cout << "console: " << (is_encrypted ? "https://" : "http://")
            << net::place_text(options.address, server->port())
            << (password ? "/" : "/?token=" + access.token()) << std::endl;
  std::cerr << "open the link in a browser on this machine; Ctrl-C ends the console, and training "
               "runs continue\n";
  int signal = 0;
  ::sigwait(&ends, &signal);
  return {};
}

}  // namespace hippocrypt::cli
