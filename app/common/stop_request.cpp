#include "app/common/stop_request.hpp"

#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <utility>

#include "base/file.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::chrono::milliseconds pause{250};

std::filesystem::path file_in(const std::filesystem::path& run_folder) {
  return run_folder / "stop";
}

}  // namespace

Status request_stop(const std::filesystem::path& run_folder) {
  if (!federation::is_claimed(run_folder)) {
    return Error{Errc::unavailable, run_folder.string() + " is not being run by any process"};
  }
  return write_file_atomically(file_in(run_folder), {});
}

StopRequests::StopRequests(const std::filesystem::path& run_folder)
    : StopRequests{run_folder, [] { ::kill(::getpid(), SIGINT); }} {}

StopRequests::StopRequests(const std::filesystem::path& run_folder,
                           std::function<void()> on_request) {
  const auto file = file_in(run_folder);
  std::error_code ignored;
  std::filesystem::remove(file, ignored);  // meant for an earlier process
  thread_ = std::jthread{[file, on_request = std::move(on_request)](const std::stop_token& end) {
    std::mutex mutex;
    std::unique_lock lock{mutex};
    std::condition_variable_any ended;  // a run that is over need not wait for the next look
    std::error_code error;
    while (!ended.wait_for(lock, end, pause, [&end] { return end.stop_requested(); })) {
      if (std::filesystem::remove(file, error)) {
        on_request();
        return;
      }
    }
  }};
}

}  // namespace hippocrypt::app
