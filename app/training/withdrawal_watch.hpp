#pragma once
// Notices that a patient of a run has withdrawn while the run is under way.

#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

class WithdrawalWatch {
 public:
  /// Create it before the notes are read. `config` must outlive it.
  explicit WithdrawalWatch(const federation::FederationConfig& config);

  /// Remembers the patients of the run's real notes.
  void watch(const IntendedRun& run);
  /// Returns whether any of them may have withdrawn, which is also so if they have no IDs or the
  /// withdrawals cannot be read. It reads them only after they have changed. Any thread may call
  /// it.
  bool has_withdrawal();
  /// Is the run's federation::BeforeStep. After a withdrawal, it pauses the run.
  bool allows_step(RunChannel& channel, const std::atomic<bool>& stop);

 private:
  const federation::FederationConfig& config_;
  std::filesystem::path home_;
  std::map<std::size_t, std::vector<std::string>> patients_;  ///< by hospital
  std::set<std::size_t> without_ids_;
  std::mutex mutex_;  // guards all below
  std::string stamp_;
  bool has_withdrawal_ = false;
};

}  // namespace hippocrypt::app
