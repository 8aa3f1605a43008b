#pragma once
// Stops a run from another process, and from another container: by a file in the run's folder.

#include <filesystem>
#include <functional>
#include <thread>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Asks the process that works on the run to stop as after Ctrl-C. Errors: unavailable (none does),
/// io (this user may not write there).
Status request_stop(const std::filesystem::path& run_folder);

/// Watches for such a request as long as it lives. For the process that has claimed the run.
class StopRequests {
 public:
  /// Calls `on_request` once, on a thread of its own.
  StopRequests(const std::filesystem::path& run_folder, std::function<void()> on_request);
  /// Sends this process the signal of Ctrl-C instead, for a program that holds only this run.
  explicit StopRequests(const std::filesystem::path& run_folder);

 private:
  std::jthread thread_;
};

}  // namespace hippocrypt::app
