#pragma once
// Internal to cli/console: another process of this program.

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/net/http/exchange.hpp"
#include "cli/console/json_fields.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// How this process was started, without its arguments: the program, behind its own loader where it
/// came with one.
std::vector<std::string> own_command();
/// Returns the same for another program that is installed beside this one.
std::vector<std::string> sibling_command(const std::string& program);

/// Calls the program with these arguments and standard input, and hands on what it prints as it
/// comes. Errors: its own; cancelled (the console ends); those of `take`, which kill it.
/// `notices` receives the list of {code, level, text} that it has sent.
Status stream_of(const std::vector<std::string>& arguments, const net::HttpExchange& exchange,
                 const std::string& input, const std::function<Status(std::string_view)>& take,
                 Json* notices = nullptr);

/// Starts a command that outlives this process and writes all that it says to `log`, which it
/// keeps locked until it ends. Errors: io, unavailable (the log is locked).
Result<pid_t> start_apart(const std::vector<std::string>& arguments,
                          const std::filesystem::path& log,
                          const std::vector<std::string>& program = own_command());

/// The exit code of a process that start_apart() has started, once it has ended.
std::optional<int> ended(pid_t process);

/// Returns the file beside `log` in which such a process leaves its notices and its error.
inline std::filesystem::path notices_file(const std::filesystem::path& log) {
  return log.string() + ".notices";
}
/// Returns that error as {code, level, text, reason}, or an empty object if there is none.
Json failure_beside(const std::filesystem::path& log);
/// Returns its first warnings, each once, and then its latest other notices, as {code, level,
/// text}.
Json notices_beside(const std::filesystem::path& log);
/// Returns the cause to show for a process that has failed without sending an error.
std::string silent_failure(int exit_code);

}  // namespace hippocrypt::cli
