#include "app/common/stop_request.hpp"

#include <unistd.h>

#include <chrono>
#include <csignal>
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
  thread_ = std::thread{[this, file, on_request = std::move(on_request)] {
    std::unique_lock lock{mutex_};
    std::error_code error;
    while (!changed_.wait_for(lock, pause, [this] { return ends_; })) {
      if (std::filesystem::remove(file, error)) {
        on_request();
        return;
      }
    }
  }};
}

StopRequests::~StopRequests() {
  {
    const std::lock_guard lock{mutex_};
    ends_ = true;
  }
  changed_.notify_one();  // a run that is over need not wait for the next look
  thread_.join();
}

}  // namespace hippocrypt::app
