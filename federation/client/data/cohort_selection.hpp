#pragma once
// Leaves out the patients that a run may not use: those of cohorts that it does not name, and those
// who have withdrawn. Whether a patient stays depends on no other (docs/explanation/cohorts.md).

#include <string_view>

#include "federation/common/federation_config.hpp"
#include "notes/note_file.hpp"
#include "privacy/registry/cohort_members.hpp"

namespace hippocrypt::federation {

/// Returns the tag of an ID, however it is spelled.
std::uint64_t patient_id_tag(std::string_view id);

/// Returns all patients of the file as those of one cohort; none if it names no patients.
privacy::RunPatients patients_of_file(const notes::NoteFile& file,
                                      const notes::ReadOptions& options, const std::string& cohort);

/// Returns the patients who stay, by cohort. A run without an account keeps all cohorts, and leaves
/// out those who have withdrawn from any account of the ledger home. It writes nothing. Errors:
/// invalid_config (no patient is left to a hospital that trains alone), mismatch (returning
/// patients cannot be recognised), those of HospitalAccount::preview and CohortMembers::read.
Result<privacy::RunPatients> select_cohorts(const FederationConfig& config, std::size_t hospital,
                                            notes::NoteFile& file);

/// Returns whether the hospital takes part even without a patient to train on, so that its absence
/// cannot show that its cohorts are empty.
inline bool may_lack_patients(const FederationConfig& config) {
  return !config.named_cohorts().empty() && config.hospitals.size() > 1;
}

}  // namespace hippocrypt::federation
