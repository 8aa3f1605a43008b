#pragma once
// Connects a run with its caller: events go out, and a request to stop comes in.

#include <atomic>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "app/common/stop_request.hpp"
#include "app/training/run_monitor.hpp"
#include "federation/report/metrics_event.hpp"
#include "hippocrypt/run_options.hpp"

namespace hippocrypt::app {

/// The engine writes metrics.jsonl from its RunStart to its RunEnd. This class adds the warnings
/// and metric values from before and after, so that the file has all that the caller has heard.
class RunChannel {
 public:
  /// `options` must outlive it.
  explicit RunChannel(const RunOptions& options);
  RunChannel(const RunChannel&) = delete;
  RunChannel& operator=(const RunChannel&) = delete;

  /// Passes an event on to the caller. Any thread may call it.
  void tell(const Event& event);
  void note(const Notice& notice) { tell(federation::metrics::event_of(notice)); }
  /// Returns whether the caller agrees, as one who cannot be asked does.
  bool confirm(const std::string& question) const;
  RunMonitor& monitor() { return options_.monitor != nullptr ? *options_.monitor : silent_; }
  /// Calls RunMonitor::prepare once, however often the run resumes.
  Status prepare_monitor(const federation::FederationConfig& config) {
    return std::exchange(is_prepared_, true) ? Status{} : monitor().prepare(config);
  }

  /// Is set by the stop token, by `hippocrypt stop` and by an exception in the event callback.
  const std::atomic<bool>& stop() const { return stop_; }
  /// Stops the engine, so that the run can resume in this process.
  void pause() { stop_ = true; }
  /// Undoes pause(), and returns whether the run may continue.
  bool resume();

  /// Names the run's folder, which this process has claimed.
  void attach(const std::filesystem::path& folder);
  /// Writes the events that still wait, if the run has a folder. Errors: io; cancelled (the event
  /// callback has thrown).
  Status close();

 private:
  void write_waiting();
  void cancel() { stop_ = is_cancelled_ = true; }

  const RunOptions& options_;
  RunMonitor silent_;
  bool is_prepared_ = false;
  std::atomic<bool> stop_{false}, is_cancelled_{false};
  std::stop_callback<std::function<void()>> on_token_;
  std::optional<StopRequests> stop_requests_;
  std::mutex mutex_;  // guards all below, and the event callback
  std::filesystem::path folder_;
  std::vector<Event> waiting_;
  bool is_running_ = false;  // the engine is between its RunStart and its RunEnd
  Status written_;
  std::optional<Error> callback_failure_;
};

}  // namespace hippocrypt::app
