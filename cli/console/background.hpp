#pragma once
// Internal to cli/console: a process that outlives the console, and that a later console finds
// again.

#include <filesystem>
#include "cli/console/child.hpp"
#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// All of its state is in the log, which the process keeps locked, and in a file with its ID.
class BackgroundProcess {
 public:
  explicit BackgroundProcess(std::filesystem::path log) : log_{std::move(log)} {}

  /// Errors: those of start_apart.
  Status start(const std::vector<std::string>& arguments,
               const std::vector<std::string>& program = own_command()) const;
  /// Asks it to stop as Ctrl-C does. A second call does nothing. Errors: unavailable, io.
  Status stop() const;
  /// Returns false if the process is not running within reach of this console.
  bool send_signal(int signal) const;
  bool is_running() const;
  /// Returns {status, failure, reason, notices[]}. The status is running, stopping, stopped or
  /// failed.
  Json state() const;

 private:
  std::filesystem::path id_file() const { return log_.string() + ".pid"; }

  std::filesystem::path log_;
};

}  // namespace hippocrypt::cli
