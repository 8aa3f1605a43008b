#include "app/patients/console_files.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "app/patients/withdrawal.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/data/withdrawn_rows.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/upload_marks.hpp"

namespace hippocrypt::app {
namespace {

/// Returns an empty object unless the folder is that of a job.
nlohmann::json request_of_job(const std::filesystem::path& job) {
  constexpr std::size_t most_bytes = 1U << 20;
  const auto text = read_text_file(job / job_request_file, most_bytes);
  if (!text) return nlohmann::json::object();
  const auto request = nlohmann::json::parse(*text, nullptr, false);
  const bool is_request = request.is_object() && request.contains("created") &&
                          request.value("adapter", nlohmann::json{}).is_string();
  return is_request ? request : nlohmann::json::object();
}

/// A table can take hours to make, so it stays if it is complete and names only other patients.
bool is_table_of_others(const std::filesystem::path& job,
                        const federation::WithdrawnPatients& withdrawn) {
  if (!is_there(job / job_result_file)) return false;
  const auto rows = find_withdrawn_rows(job / job_table_file, {.patient = "patient"}, withdrawn);
  return rows && rows->has_patient_field && !rows->has_rows_without_id && rows->lines.empty();
}

bool is_run_of_others(const std::filesystem::path& run_folder, const WithdrawalScope& scope) {
  bool is_known = false;
  for (const KnownRun& run : scope.runs) {
    std::error_code missing;
    if (!equivalent(run.folder, run_folder, missing)) continue;
    if (scope.concerns(run)) return false;
    is_known = true;
  }
  return is_known;
}

bool may_hold_patients(const std::filesystem::path& job, const WithdrawalScope& scope,
                       const federation::WithdrawnPatients& withdrawn) {
  const nlohmann::json request = request_of_job(job);
  const nlohmann::json work = request.value("work", nlohmann::json{});
  if (work == "table") return !is_table_of_others(job, withdrawn);
  if (work != "evaluation") return false;
  // An evaluation quotes notes without their IDs. Unless it names notes, they are those of its run.
  const auto adapter = job.parent_path().parent_path() / request.value("adapter", "");
  return request.contains("notes") || !is_run_of_others(adapter.parent_path(), scope);
}

}  // namespace

void record_console_folder() {
  // Where this fails, a withdrawal still finds the folder by the runs that it holds.
  if (const auto home = federation::ledger_home({}))
    static_cast<void>(federation::record_console(*home, "."));
}

Result<std::set<std::filesystem::path>> console_folders(const WithdrawalScope& scope) {
  HIPPOCRYPT_TRY(auto places, federation::recorded_consoles(scope.request.home));
  places.emplace_back(".");
  for (const auto& runs : scope.request.places) places.push_back(runs / "..");
  for (const KnownRun& run : scope.runs) {
    places.push_back(run.folder.parent_path().parent_path());
    places.push_back(run.about.notes.parent_path().parent_path());
  }
  std::set<std::filesystem::path> folders;
  for (const auto& place : places) {
    std::error_code missing;
    const auto folder = std::filesystem::canonical(place, missing);
    if (!missing) folders.insert(folder);
  }
  return folders;
}

std::vector<std::filesystem::path> console_files_to_delete(
    const std::filesystem::path& folder, const WithdrawalScope& scope,
    const federation::WithdrawnPatients& withdrawn) {
  std::vector<std::filesystem::path> paths;
  for (const auto& job : folder_entries(folder / results_folder)) {
    if (may_hold_patients(job, scope, withdrawn)) paths.push_back(job);
  }
  for (const auto& file : folder_entries(folder / upload_folder)) {
    if (file.filename().string().starts_with(arriving_upload)) paths.push_back(file);
  }
  return paths;
}

bool has_unmarked_uploads(const std::filesystem::path& folder) {
  const auto may_be_upload = [](const std::filesystem::path& file) {
    using std::filesystem::perms;
    std::error_code unreadable;
    const auto status = std::filesystem::symlink_status(file, unreadable);
    return is_regular_file(status) &&
           status.permissions() == (perms::owner_read | perms::owner_write) &&
           !file.filename().string().starts_with('.') && file.extension() != ".account" &&
           !is_there(federation::upload_mark_of(file));
  };
  return std::ranges::any_of(folder_entries(folder / upload_folder), may_be_upload);
}

}  // namespace hippocrypt::app
