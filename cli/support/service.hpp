#pragma once
// What the programs of a real federation do because they run as services.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/net/http/metrics_page.hpp"
#include "base/progress_listener.hpp"
#include "cli/support/command_line.hpp"
#include "cli/support/exit_codes.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

enum class LogFormat {
  plain,  ///< the line alone, for a terminal
  timed,  ///< the time in UTC before it
  json,   ///< an object with "time", "message" and "code"
};

/// --log-format text|json. Without it, and with text, lines have the time where standard error is
/// no terminal.
class LogFlag {
 public:
  void add_to(CLI::App& app);
  LogFormat format() const;

 private:
  std::string name_ = "text";
};

/// A whole line of the log. Control characters become question marks, so that no peer can forge
/// another line.
std::string log_line(LogFormat format, const Notice& notice);

/// Prints why the service ends and returns its exit code; as report_error, with "level": "error"
/// where lines are JSON.
ExitCode log_error(LogFormat format, const Error& error);

/// Tells a service manager (systemd's Type=notify) that signals are handled from now on. Does
/// nothing where none asks.
void say_ready();

/// Serves `page` at the port (0: any free one) as long as the result lives; null where there is no
/// port. `log` is told the address, after `lead`. Errors: unavailable (the port).
Result<std::unique_ptr<net::HttpServer>> serve_metrics(const std::optional<std::uint16_t>& port,
                                                       std::function<std::string()> page,
                                                       ProgressListener& log,
                                                       const char* lead = "metrics:");

}  // namespace hippocrypt::cli
