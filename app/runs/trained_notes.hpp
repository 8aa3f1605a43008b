#pragma once
// Compares a hospital's notes, as they are read now, with those that a run has trained on.

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "notes/note_file.hpp"

namespace hippocrypt::app {

/// Names the options that restore the reading of release 0.1.
inline constexpr const char* earlier_reading_advice =
    "to read them as release 0.1 did, add what applies to notes = {path = \"...\"}: markup = "
    "\"keep\", similar_ids = \"different\", patient = \"COLUMN\", or for a folder patient = "
    "\"folder1\" with split = \"none\"; if nothing applies, use that release";

struct NotesChange {
  std::string sentence;        ///< gives the cause, and how to get the run's notes back
  bool is_of_reading = false;  ///< release 0.1 read this file differently
};

/// Returns nothing if `chosen`, the notes after choose_participants, are those of the run, or if
/// the run has kept no fingerprint for this hospital.
std::optional<NotesChange> notes_change(const std::filesystem::path& run_folder,
                                        const federation::HospitalConfig& hospital,
                                        const notes::NoteFile& chosen);

/// Checks that an evaluation will not take patients that the run has trained on for held-out ones.
/// Returns a warning for each hospital whose file has changed; notes that cannot be read are left
/// to the evaluation. Errors: mismatch (the notes are now read differently).
Result<std::vector<Notice>> check_evaluated_notes(const std::filesystem::path& run_folder,
                                                  const federation::FederationConfig& config);

/// Returns the name of the run in a folder.
std::string run_name_of(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
