#pragma once
// Keeps one model from learning the same notes both with `train --public` and with noise.

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Names the runs that the result depends on.
struct Ancestors {
  std::set<std::string> public_runs, charged_runs;
  std::vector<std::filesystem::path> folders;  ///< in which those runs may still be
};

class PublicNotes {
 public:
  /// Refuses public notes that an earlier run of the model has protected, and a new run whose
  /// start or base model has learned its notes as public. That is only a warning if the run charges
  /// no account. Errors: mismatch, those of TagStore::sharing.
  Status check(const IntendedRun& run, const privacy::ModelHistory& inherited, RunChannel& channel);

  /// Records what check() has warned of, for the run's statement. A public run leaves the tags of
  /// its notes in the ledger home, or warns that it cannot. Errors: io.
  Status record(const IntendedRun& run, const std::filesystem::path& run_folder,
                RunChannel& channel) const;

 private:
  Status check_start(const IntendedRun& run, const Ancestors& ancestors,
                     const federation::HospitalNotes& own, RunChannel& channel);

  std::map<std::string, std::vector<std::string>> public_starts_;  ///< by hospital
};

}  // namespace hippocrypt::app
