#pragma once
// The uses of an account's notes that its ledger does not count. Each is an empty file in the
// ledger home, overlaps/NAME/accounts/OTHER, overlaps/NAME/public/RUN,
// overlaps/NAME/internal/RUN or overlaps/NAME/doubts/COHORT, which is never removed.

#include <filesystem>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::privacy {

struct KnownOverlaps {
  std::vector<std::string> accounts = {};     ///< that have some of the same notes
  std::vector<std::string> public_runs = {};  ///< that learned some of them without noise
  /// These learned them for use inside the hospital, which weakens no statement.
  std::vector<std::string> internal_runs = {};
  /// Some patients who joined these cohorts may be in others under other IDs.
  std::vector<std::string> doubtful_cohorts = {};

  bool empty() const { return accounts.empty() && public_runs.empty(); }
};

/// Returns whether a run on these cohorts may have used a patient of another one.
bool has_ids_in_doubt(const KnownOverlaps& known, const std::vector<std::string>& cohorts);

/// Adds to the account's record, durably. One file serves both accounts, so that a crash cannot
/// leave one of them unaware. Errors: io.
Status record_overlaps(const std::filesystem::path& home, const std::string& hospital,
                       const KnownOverlaps& overlaps);

/// Returns what was recorded by either side, and the accounts whose stored tags overlap, as
/// earlier releases kept no record. Both lists are sorted. It changes nothing in the home.
KnownOverlaps known_overlaps(const std::filesystem::path& home, const std::string& hospital);

struct LedgerOwner {
  std::filesystem::path home;  ///< For a run's own ledger, it is the run's folder.
  std::string hospital;
};
/// Undoes HospitalAccount::ledger_file.
LedgerOwner owner_of_ledger(const std::filesystem::path& ledger_file);

/// Returns known_overlaps for the account that a ledger belongs to.
KnownOverlaps known_overlaps_of_ledger(const std::filesystem::path& ledger_file);

}  // namespace hippocrypt::privacy
