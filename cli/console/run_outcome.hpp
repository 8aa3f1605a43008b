#pragma once
// Internal to cli/console: what a finished run has achieved.

#include <filesystem>
#include <map>
#include <mutex>
#include <string>

#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// Returns the type of the task of the run's adapter, or an empty text.
std::string task_of_run(const std::filesystem::path& folder);

/// Returns whether the run's adapter is an encoder's head, which writes no text.
bool run_has_head(const std::filesystem::path& folder);
bool run_has_assertions(const std::filesystem::path& folder);

/// Returns {task, has_head, result, study_result, has_result_page, planned_epsilon, model_epsilon,
/// privacy_headline, privacy_warnings}. `result` is measured on this machine's notes, and
/// `study_result` privately on those of all hospitals. Each is null or has {sentence, measure,
/// before, after}.
Json run_outcome(const std::filesystem::path& folder);

/// Returns what the run's configuration says by dotted keys, which includes its notes, its model
/// and its limits. A long value is cut, and ends in its hash.
Json written_settings_json(const std::filesystem::path& folder);

/// Remembers what each run was trained on, because loading its settings is slow. Thread-safe.
class RunInputs {
 public:
  /// Returns {base_model, note_files}. `started` tells apart runs that have had the same folder.
  Json of(const std::filesystem::path& folder, const std::string& started);

 private:
  std::mutex mutex_;
  std::map<std::string, Json> known_;
};

}  // namespace hippocrypt::cli
