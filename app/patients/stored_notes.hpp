#pragma once
// Erases what run folders, review queues and the console hold of a withdrawn patient's notes.

#include <filesystem>
#include <string>
#include <vector>

#include "app/patients/withdrawal.hpp"

namespace hippocrypt::app {

struct Erasure {
  std::vector<std::filesystem::path> files = {};   ///< that were deleted
  std::vector<std::filesystem::path> copies = {};  ///< of notes, from which rows were removed
  std::vector<std::filesystem::path> uploads_without_ids = {};
  /// Names the folders with files that are either the user's or uploads of an earlier release.
  std::vector<std::filesystem::path> unmarked_uploads = {};
  std::size_t run_folders = 0, queues = 0;  ///< that were searched
  std::size_t review_cases = 0;
  /// Names the queues in which some cases name no patient.
  std::vector<std::filesystem::path> queues_without_ids = {};
  std::vector<std::filesystem::path> queues_not_found = {};
  std::vector<Error> failures = {};  ///< None of them has stopped the rest of the work.
};

/// Deletes the files that quote notes or hold their features, all of which can be made again, and
/// takes the patients out of the program's copies of notes, the hospital's review queues and
/// `queues`. It leaves a copy of the withdrawal in each run folder. Errors: those of
/// RegistryFile::open and withdrawn_anywhere.
Result<Erasure> erase_stored_notes(const WithdrawalScope& scope,
                                   const std::vector<std::filesystem::path>& queues);

}  // namespace hippocrypt::app
