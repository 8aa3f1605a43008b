#pragma once
// Follows the state of each hospital, and keeps it in the aggregator's run folder.

#include <set>

#include "actors/processes/members.hpp"
#include "actors/processes/study_status.hpp"
#include "actors/run_folder.hpp"

namespace hippocrypt::actors {

class StatusKeeper {
 public:
  /// Continues from what an earlier process has kept. `run` must outlive the keeper.
  StatusKeeper(const RunResult& run, std::string settings);

  /// Returns whether the status has changed.
  bool update(const std::set<std::string>& connected, const std::set<std::string>& done,
              const ShutOut& shut_out, std::string origin);
  const StudyStatus& status() const { return status_; }
  /// Errors: io.
  Status save() const;

 private:
  const RunResult& run_;
  StudyStatus status_;
};

}  // namespace hippocrypt::actors
