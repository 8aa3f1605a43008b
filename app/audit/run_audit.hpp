#pragma once
// Runs every audit that applies to a training run.

#include <atomic>
#include <string>
#include <vector>

#include "app/audit/audit_report.hpp"
#include "base/progress_listener.hpp"

namespace hippocrypt::app {

struct AuditOptions {
  std::string run;     ///< a name or a folder
  std::string config;  ///< empty: the file that the run names
  std::vector<std::string> overrides;
  std::string hospital;          ///< empty: all
  std::size_t server_steps = 0;  ///< 0: the usual number
  bool quick = false;
  const std::atomic<bool>* stop = nullptr;
};

/// Errors: invalid_config (no such hospital), out_of_range (there is nothing to audit), cancelled,
/// and those of reading the run, its model and its notes.
Result<AuditReport> audit_run(const AuditOptions& options, ProgressListener& progress);

}  // namespace hippocrypt::app
