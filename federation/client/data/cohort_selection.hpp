#pragma once
// Leaves out the patients that a run may not use: those of cohorts that it does not name, and those
// who have withdrawn (docs/explanation/cohorts.md).

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "federation/client/data/run_readings.hpp"
#include "federation/client/data/withdrawn_patients.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"
#include "privacy/registry/cohort_members.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::federation {

/// Holds the IDs that patients of an export had in an earlier reading of it.
using FormerIds = std::set<std::string>;

/// Says what a run has found out about its patients before it begins.
struct PatientCheck {
  std::shared_ptr<const Reading> reading = {};  ///< is null unless the notes are real
  std::vector<Notice> warnings = {};
  /// Says why changed or missing IDs refuse the run, unless privacy.allows_overlap is set.
  std::string changed_ids = {};
};

struct SelectedPatients {
  privacy::RunPatients patients = {};    ///< by cohort; none for a run without an account
  std::vector<NoteDigest> digests = {};  ///< of the notes that stay; none if they were not needed
  PatientCheck check = {};
};

/// Returns all patients of the file as those of one cohort; none if it names no patients.
privacy::RunPatients patients_of_file(const notes::NoteFile& file,
                                      const notes::ReadOptions& options, const std::string& cohort);

/// Returns those whom the hospital must leave out. Errors: those of the ledger home's files.
Result<WithdrawnPatients> withdrawn_for(const FederationConfig& config, std::size_t hospital,
                                        const std::filesystem::path& home);

/// Removes the notes of the patients that the run may not use. A run without an account keeps all
/// cohorts, and leaves out those who have withdrawn anywhere in the ledger home. It writes nothing.
/// Errors: invalid_config (no patient is left to a hospital that trains alone), mismatch (returning
/// patients cannot be recognised), those of HospitalAccount::preview and of the home's files.
Result<SelectedPatients> select_cohorts(const FederationConfig& config, std::size_t hospital,
                                        notes::NoteFile& file, const FormerIds& former = {});

/// Returns whether the hospital takes part even without a patient to train on, so that its absence
/// cannot show that its cohorts are empty.
inline bool may_lack_patients(const FederationConfig& config) {
  return !config.named_cohorts().empty() && config.hospitals.size() > 1;
}

}  // namespace hippocrypt::federation
