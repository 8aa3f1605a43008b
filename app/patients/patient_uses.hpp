#pragma once
// What has already been done with the notes of patients who withdraw.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/patients/withdrawal.hpp"
#include "privacy/ledger/guarantee.hpp"

namespace hippocrypt::app {

/// Describes what one account knows of a patient.
struct AccountUse {
  std::string hospital;
  std::vector<std::string> cohorts = {};  ///< is empty if the ID is not on record
  std::vector<std::string> runs = {};     ///< that may have used the patient, the oldest first
  privacy::Guarantee spent = {};          ///< by all of these together
  bool are_ids_in_doubt = false;          ///< The runs are then those of all cohorts.
};

struct PatientUse {
  std::vector<AccountUse> accounts = {};  ///< The named hospital's comes first.
  std::set<std::string> read_by = {};     ///< the runs that have recorded the patient
  bool had_withdrawn = false;
  /// Names the hospitals that have the same ID, and that the withdrawal does not concern.
  std::set<std::string> other_hospitals = {};

  bool is_on_record() const;
};

struct PatientUses {
  std::vector<PatientUse> patients = {};
  /// Names the models without noise that may have learned from any patient, also through a start.
  std::vector<std::string> runs_without_noise = {};
  /// Names the runs that may have read any patient, and whose folders were not found.
  std::vector<std::string> runs_not_found = {};
};

/// Changes nothing. Errors: those of the ledger home's files.
Result<PatientUses> find_uses(const WithdrawalScope& scope);

}  // namespace hippocrypt::app
