#pragma once
// What the hippocrypt program needs from a run besides its events: details that only a terminal or
// a service has a use for. This base class ignores them.

#include <atomic>
#include <memory>
#include <string_view>

#include "base/progress_listener.hpp"
#include "federation/client/training/work_report.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

class RunMonitor {
 public:
  virtual ~RunMonitor() = default;

  /// Receives the configuration before the first event. An error refuses the run.
  virtual Status prepare(const federation::FederationConfig& /*config*/) { return {}; }
  /// Names what the run is doing while it has no progress to report.
  virtual void show(std::string_view /*activity*/) {}
  /// Reports a step or a part of an evaluation, on the thread that took it.
  virtual void hear(const federation::WorkReport& /*report*/) {}
  /// Returns the listener for the stages of work that follow the training.
  virtual ProgressListener& stages() { return silent_; }

  /// Makes join read its certificate and key again when it is set. It may be null.
  std::atomic<bool>* reload = nullptr;
  /// Is true while join has a session with the aggregator.
  std::shared_ptr<std::atomic<bool>> connected = std::make_shared<std::atomic<bool>>(false);

 private:
  ProgressListener silent_;
};

}  // namespace hippocrypt::app
