#pragma once
// What the web console keeps of notes in its folder, and how a withdrawal finds it.

#include <filesystem>
#include <set>
#include <vector>

#include "federation/client/data/withdrawn_patients.hpp"

namespace hippocrypt::app {

struct WithdrawalScope;

inline constexpr const char* upload_folder = "notes";
/// Begins the name of an upload that has not arrived completely.
inline constexpr const char* arriving_upload = ".upload-";
/// Holds a folder for each job, with the files below. A job whose request has gone must end.
inline constexpr const char* results_folder = "results";
inline constexpr const char *job_request_file = "job.json", *job_result_file = "result.json",
                            *job_table_file = "table.csv";

/// Notes the current folder in the user's ledger home, if that can be written.
void record_console_folder();

/// Returns the recorded folders, the current one, and those that hold the known runs or their
/// uploads. Errors: those of recorded_consoles.
Result<std::set<std::filesystem::path>> console_folders(const WithdrawalScope& scope);

/// Returns the jobs and the incomplete uploads in a console's folder that may hold the patients.
std::vector<std::filesystem::path> console_files_to_delete(
    const std::filesystem::path& folder, const WithdrawalScope& scope,
    const federation::WithdrawnPatients& withdrawn);

/// Returns whether the console's folder may have uploads of a release that did not mark them. They
/// cannot be told from the user's only copy of an export, so a withdrawal must not change them.
bool has_unmarked_uploads(const std::filesystem::path& folder);

}  // namespace hippocrypt::app
