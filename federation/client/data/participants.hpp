#pragma once
// Who takes part in a training, and what a hospital should know before it begins.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "federation/client/data/cohort_selection.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "federation/common/federation_config.hpp"
#include "privacy/ledger/ledger_entry.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::federation {

/// Leaves `most` patients to train on and says how many it took out. The choice follows from their
/// ids alone, so a later export of the same patients gives the same.
std::size_t keep_patients(notes::NoteFile& file, std::uint64_t most);

/// Leaves the training patients whose hash of the id, in [0, 1), is below `share`, and says how
/// many it took out. Whether a patient stays does not depend on any other.
std::size_t keep_share(notes::NoteFile& file, double share);

bool is_patient_in_share(const std::string& patient_id, double share);

inline privacy::PatientSplit patient_split_of(const notes::NoteFileReport& report) {
  return report.has_split ? privacy::PatientSplit::of_run : privacy::PatientSplit::id_hash;
}

/// Returns the largest share of one significant digit with which at most `most` of the file's
/// patients take part, with a margin for chance; 0 if no such share leaves a patient. It is coarse
/// so that it says little about their number.
double advised_share(const notes::NoteFile& file, std::uint64_t most);

/// Who of a hospital's patients was left out, and what the notes are recognised by.
struct Participants {
  std::size_t outside_share = 0;
  std::size_t beyond_cap = 0;       ///< if there are any, the run is charged as replace_one
  std::string advice;               ///< how to avoid that; empty where the cap does not cut
  privacy::NotesIdentity identity;  ///< of all training notes; empty with a ledger of the run
  PatientCheck check;
};

/// Applies the hospital's share to its notes, and then privacy.patients. Errors: invalid_config
/// (the share leaves nobody). `selected` is what select_cohorts has returned for the file.
Result<Participants> choose_participants(const FederationConfig& config, std::size_t index,
                                         notes::NoteFile& file, SelectedPatients selected = {});

/// What makes a training worse than it need be, a sentence with its way out for each. They speak of
/// private counts, so they are for the hospital's eyes.
std::vector<Notice> training_warnings(const FederationConfig& config, const DataReport& report,
                                      std::size_t units, std::size_t max_context);

}  // namespace hippocrypt::federation
