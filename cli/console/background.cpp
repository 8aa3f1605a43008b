#include "cli/console/background.hpp"

#include <sys/wait.h>
#include <csignal>
#include <fstream>
#include <mutex>
#include <thread>
#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "cli/console/files.hpp"

namespace hippocrypt::cli {

Status BackgroundProcess::start(const std::vector<std::string>& arguments,
                                const std::vector<std::string>& program) const {
  static std::mutex mutex;  // lets only one of two requests find the log free
  const std::lock_guard lock{mutex};
  HIPPOCRYPT_TRY(const pid_t process, start_apart(arguments, log_, program));
  std::thread{[process] { ::waitpid(process, nullptr, 0); }}.detach();
  return write_file_atomically(id_file(), as_bytes(std::to_string(process)));
}

bool BackgroundProcess::is_running() const { return FileLock::is_held(log_); }

bool BackgroundProcess::send_signal(int signal) const {
  pid_t process = 0;
  std::ifstream{id_file()} >> process;
  // The ID may be that of another process by now.
  std::error_code ignored;
  return std::filesystem::equivalent("/proc/" + std::to_string(process) + "/fd/1", log_, ignored) &&
         ::kill(process, signal) == 0;
}

Status BackgroundProcess::stop() const {
  if (!is_there(id_file())) return {};
  if (send_signal(SIGTERM)) return delete_path(id_file());
  if (!is_running()) return {};
  return Error{Errc::unavailable, "another user or machine has started this; stop it there"};
}

Json BackgroundProcess::state() const {
  const bool runs = is_running(), is_wanted = is_there(id_file());
  const Json error = !runs && is_wanted ? failure_beside(log_) : Json::object();
  const std::string failure = text_in(error, "text");
  const char* status = failure.empty() ? "stopped" : "failed";
  if (runs) status = is_wanted ? "running" : "stopping";
  return {{"status", status},
          {"failure", failure},
          {"reason", text_in(error, "reason")},
          {"notices", notices_beside(log_)}};
}

}  // namespace hippocrypt::cli
