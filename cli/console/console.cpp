#include "cli/console/console.hpp"

#include "cli/console/assets.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::uint16_t console_port = 8470;

bool is_loopback(const std::string& address) {
  return address.starts_with("127.") || address == "::1";
}

Status check(const ConsoleOptions& options) {
  if (is_loopback(options.address) || (options.tls && options.password)) return {};
  return Error{Errc::invalid_config,
               "--address " + options.address +
                   " lets other machines in, which takes --certificate, --key and "
                   "--password-file; or leave it out and reach this machine through ssh -L"};
}

Access::Options access_of(const ConsoleOptions& options) {
  // A password is asked for by name, so a foreign name that leads here opens nothing.
  return {options.password, !options.password, options.tls.has_value()};
}

AllowedPaths allowed_paths_of(const ConsoleOptions& options) {
  std::vector<std::filesystem::path> secrets;
  if (options.tls) secrets.push_back(options.tls->key);
  if (!options.password_file.empty()) secrets.push_back(options.password_file);
  return AllowedPaths{{options.password.has_value(),
                       options.runs,
                       {options.allowed.begin(), options.allowed.end()},
                       std::move(secrets)}};
}

}  // namespace

Console::Console(const ConsoleOptions& options)
    : options_{options},
      access_{access_of(options)},
      workplace_{options.runs, options.may_control, allowed_paths_of(options)} {
  add_assets(router_);
  add_run_routes(router_, workplace_);
  add_training_routes(router_, workplace_);
  add_note_routes(router_, workplace_);
  add_download_routes(router_, workplace_);
  add_job_routes(router_, workplace_);
  add_study_routes(router_, workplace_);
  add_playground_routes(router_, workplace_);
}

Result<std::unique_ptr<Console>> Console::start(const ConsoleOptions& options) {
  HIPPOCRYPT_TRY_VOID(check(options));
  std::unique_ptr<Console> console{new Console{options}};
  net::HttpServerOptions http;
  http.name = "the console";
  http.address = options.address;
  http.port = options.port.value_or(console_port);
  http.tls = options.tls;
  http.max_connections = 64;
  http.timeout = std::chrono::seconds{30};
  const auto handler = [self = console.get()](net::HttpExchange& exchange) {
    if (self->access_.admit(exchange)) self->router_.handle(exchange);
  };
  auto server = net::HttpServer::start(http, handler);
  if (!server && server.error().code == Errc::unavailable && !options.port) {
    http.port = 0;  // another console is at the usual one
    server = net::HttpServer::start(http, handler);
  }
  HIPPOCRYPT_TRY(console->server_, std::move(server));
  return console;
}

std::string Console::link() const {
  const bool is_v6 = options_.address.find(':') != std::string::npos;
  std::string link = options_.tls ? "https://" : "http://";
  link += is_v6 ? '[' + options_.address + ']' : options_.address;
  link += ':' + std::to_string(server_->port()) + '/';
  return options_.password ? link : link + "?token=" + access_.token();
}

}  // namespace hippocrypt::cli
