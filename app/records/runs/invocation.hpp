#pragma once
// invocation.json: how a run was started, so that later commands find its configuration.

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/records/runs/written_settings.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// What the user named.
struct Invocation {
  std::filesystem::path config;
  std::vector<std::string> overrides;
  std::vector<std::string> note_sources = {};  ///< hospitals whose notes a program has supplied
};

/// Into the run folder; with the file's hash, so that a change is seen. Errors: io, those of
/// check_recordable.
Status save_invocation(const std::filesystem::path& run_folder, const Invocation& invocation);

/// What the run was started with, whether or not the file is still the same. Errors: not_found (the
/// run does not say), malformed, unsupported (a file of another version), invalid_config (the run
/// read a note source).
Result<Invocation> invocation_of_run(const std::filesystem::path& run_folder);

/// Returns the run's copy of its settings or, for a run of an earlier release, its file. Errors:
/// mismatch (that file has changed since), those of invocation_of_run and WrittenSettings::load.
Result<WrittenSettings> written_settings_of(const std::filesystem::path& run_folder);

/// Returns the same as a document, which is much quicker than a configuration. Errors: those of
/// written_settings_of.
Result<Document> document_of_run(const std::filesystem::path& run_folder);

/// Marks a new run as one that reads its notes by the present rules. Errors: io.
Status mark_reading_rules(const std::filesystem::path& run_folder);

/// Sets ReadOptions::is_of_earlier_run for all hospitals if the run lacks the mark of the present
/// rules, and returns whether it does.
bool keep_earlier_reading(const std::filesystem::path& run_folder,
                          federation::FederationConfig& config);

/// Returns the configuration that the run began with, or that of `instead` where the user names
/// one. Errors: those of written_settings_of and load_config.
Result<federation::FederationConfig> config_of_run(const std::filesystem::path& run_folder,
                                                   const std::optional<Invocation>& instead);

/// Returns a configuration that tells where the run's model and notes are: the run's own or, if
/// that no longer loads, what its file says now. Errors: invalid_config (the notes are not known
/// here).
Result<federation::FederationConfig> config_with_notes_of(const std::filesystem::path& run_folder);

/// Returns the command that resumes `train`, up to the run's folder.
std::string train_resume_command(const Invocation& invocation, const std::string& hospital);

}  // namespace hippocrypt::app
