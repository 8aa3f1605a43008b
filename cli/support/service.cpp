#include "cli/support/service.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/descriptor.hpp"
#include "base/notice_stream.hpp"
#include "base/utc_time.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

std::string json_line(const nlohmann::ordered_json& entry) {
  return entry.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n';
}

}  // namespace

void LogFlag::add_to(CLI::App& app) {
  app.add_option("--log-format", name_, "Format of the log lines")
      ->check(CLI::IsMember({"text", "json"}));
}

LogFormat LogFlag::format() const {
  if (name_ == "json") return LogFormat::json;
  return ::isatty(STDERR_FILENO) == 1 ? LogFormat::plain : LogFormat::timed;
}

std::string log_line(LogFormat format, const Notice& notice) {
  const std::string text = notice.line();
  switch (format) {
    case LogFormat::plain:
      break;
    case LogFormat::timed:
      return iso_time_now() + " " + without_controls(text) + '\n';
    case LogFormat::json:
      return json_line({{"time", iso_time_now()}, {"message", text}, {"code", notice.code}});
  }
  return text + '\n';
}

ExitCode log_error(LogFormat format, const Error& error) {
  if (format != LogFormat::json) return report_error(std::cerr, error);
  send_error(error.code, error.detail, error.reason);
  std::cerr << json_line({{"time", iso_time_now()}, {"level", "error"}, {"message", error.detail}})
            << std::flush;
  return exit_code(error.code);
}

void say_ready() {
  const char* const path = std::getenv("NOTIFY_SOCKET");
  if (path == nullptr) return;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::size_t length = std::strlen(path);
  if (length == 0 || length >= sizeof address.sun_path) return;
  std::memcpy(address.sun_path, path, length);
  if (path[0] == '@') address.sun_path[0] = '\0';  // a name without a file
  const Descriptor socket{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  constexpr std::string_view message = "READY=1";
  // Whoever does not listen any more does not wait either.
  [[maybe_unused]] const ssize_t sent =
      ::sendto(socket.get(), message.data(), message.size(), MSG_NOSIGNAL,
               reinterpret_cast<const sockaddr*>(&address),
               static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length));
}

Result<std::unique_ptr<net::HttpServer>> serve_metrics(const std::optional<std::uint16_t>& port,
                                                       std::function<std::string()> page,
                                                       ProgressListener& log, const char* lead) {
  if (!port) return std::unique_ptr<net::HttpServer>{};
  net::MetricsPageOptions options;
  options.port = *port;
  HIPPOCRYPT_TRY(auto server, net::serve_metrics_page(options, std::move(page)));
  log.note(Notice::info("listening",
                        fmt::format("{} http://127.0.0.1:{}/metrics", lead, server->port())));
  return server;
}

}  // namespace hippocrypt::cli
