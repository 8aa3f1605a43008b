#pragma once
// A patient withdraws: the ledger home records it, and runs leave them out. What was already
// charged and published stays.

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "app/patients/known_runs.hpp"
#include "federation/client/data/withdrawn_patients.hpp"

namespace hippocrypt::app {

struct Withdrawal {
  std::filesystem::path home;
  std::string hospital;                            ///< may be empty if the home has only one
  std::vector<std::string> patients;               ///< IDs, as the notes have them
  std::vector<std::filesystem::path> places = {};  ///< further folders of runs to search
};

/// Says whom and what a withdrawal concerns.
struct WithdrawalScope {
  Withdrawal request;                ///< Its hospital is filled in.
  std::set<std::string> names = {};  ///< those of names_of_hospital
  /// Holds for each patient the keyed hashes of the given ID, and of what patterns find in it.
  std::vector<privacy::KeyedTags> patients = {};
  std::vector<KnownRun> runs = {};  ///< of all names
  std::vector<std::string> id_patterns = {};

  /// Returns the IDs of all patients, in ascending order.
  privacy::KeyedTags ids() const;
  /// Returns whether the run's hospital may have any of the patients.
  bool concerns(const KnownRun& run) const { return names.contains(run.about.hospital); }
};

/// Changes nothing, except that it gives a new ledger home its key. Errors: invalid_config (the
/// hospital is unknown or not clear), those of the home's files.
Result<WithdrawalScope> find_scope(Withdrawal request);

/// Names the ledgers that hold a withdrawal.
struct WithdrawalPlaces {
  std::vector<std::string> accounts = {};
  bool is_without_account = false;  ///< It holds for all accounts that do not know the ID.
};

/// Records the withdrawal durably. Repeating it adds no row. Errors: those of the home's files.
Result<WithdrawalPlaces> record_withdrawal(const WithdrawalScope& scope);

}  // namespace hippocrypt::app
