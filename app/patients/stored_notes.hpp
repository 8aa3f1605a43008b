#pragma once
// Finds and erases what run folders hold of a withdrawn patient's notes.

#include <filesystem>
#include <string>
#include <vector>

#include "app/patients/withdrawal.hpp"

namespace hippocrypt::app {

/// Describes a run of the hospital on this machine.
struct StoredRun {
  std::filesystem::path folder;
  bool is_running = false, is_unfinished = false;
  bool lacks_noise = false;  ///< Its weights may repeat notes.
};

/// Returns the runs in `places` that list the hospital, or that its account lists as internal.
std::vector<StoredRun> runs_of_hospital(const Withdrawal& withdrawal,
                                        const std::vector<std::filesystem::path>& places);

struct Erasure {
  std::vector<std::filesystem::path> files = {};  ///< that were deleted
  std::size_t review_cases = 0;
};

/// Deletes the files that quote notes or hold their features, all of which can be made again, and
/// takes the patients' cases out of the hospital's review stores, those of these runs and `queues`.
/// Errors: io, those of ReviewQueue.
Result<Erasure> erase_stored_notes(const Withdrawal& withdrawal, const std::vector<StoredRun>& runs,
                                   std::vector<std::filesystem::path> queues);

}  // namespace hippocrypt::app
