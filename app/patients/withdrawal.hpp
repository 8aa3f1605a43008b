#pragma once
// A patient withdraws: no later run uses them. What was already charged and published stays.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "privacy/ledger/guarantee.hpp"

namespace hippocrypt::app {

struct Withdrawal {
  std::filesystem::path home;
  std::string hospital;
  std::vector<std::string> patients;  ///< IDs, as the notes are read
};

/// Describes what the account knows of one patient.
struct PatientUse {
  std::optional<std::string> cohort;  ///< nothing: the ID is not on record
  bool had_withdrawn = false;
  std::vector<std::string> runs = {};  ///< that may have used the patient, the oldest first
  privacy::Guarantee spent = {};       ///< by all of these together
};

/// Returns one for each patient, and changes nothing. Errors: those of the ledger home's files.
Result<std::vector<PatientUse>> find_uses(const Withdrawal& withdrawal);

/// Keeps the patients out of all later runs, durably. Errors: those of the ledger home's files.
Status record_withdrawal(const Withdrawal& withdrawal);

}  // namespace hippocrypt::app
