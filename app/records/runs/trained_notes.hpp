#pragma once
// Compares a hospital's notes, as they are read now, with those that a run has trained on.

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "federation/common/run_settings.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::app {

struct NotesChange {
  std::string sentence;          ///< gives the cause, and how to get the run's notes back
  bool is_of_reading = false;    ///< an earlier release read this file differently
  bool has_withdrawals = false;  ///< They may be the only difference.
};

/// Returns the settings that a hospital began the run with. Errors: those of its journal or
/// checkpoint.
Result<std::vector<federation::Setting>> kept_settings(const std::filesystem::path& run_folder,
                                                       const std::string& hospital);

/// Does what keep_earlier_reading does, and returns the same. It also reads such a run's notes, to
/// give each hospital the encoding and the rules with which they have the fingerprint that the run
/// has kept.
bool restore_reading(const std::filesystem::path& run_folder, federation::FederationConfig& config);

/// Returns nothing if `chosen`, the notes after choose_participants, are those of the run, or if
/// the run has kept no fingerprint for this hospital.
std::optional<NotesChange> notes_change(const std::filesystem::path& run_folder,
                                        const federation::FederationConfig& config,
                                        std::size_t index, const notes::NoteFile& chosen);

/// Calls restore_reading, and checks that an evaluation will not take patients that the run has
/// trained on for held-out ones. Returns a warning for each hospital whose file has changed; notes
/// that cannot be read are left to the evaluation. Errors: mismatch (the notes are now read
/// differently).
Result<std::vector<Notice>> check_evaluated_notes(const std::filesystem::path& run_folder,
                                                  federation::FederationConfig& config);

/// Returns the name of the run in a folder.
std::string run_name_of(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
