// Finds, follows and deletes the runs of the console's folder.

#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/plain_name.hpp"
#include "cli/console/files.hpp"
#include "cli/console/routes.hpp"
#include "clinical/review/review_queue.hpp"
#include "federation/common/run_name.hpp"

namespace hippocrypt::cli {

bool is_federated(const std::filesystem::path& run_folder) {
  return !is_there(run_folder / "invocation.json");
}

std::vector<std::filesystem::path> Workplace::run_places() const {
  std::vector<std::filesystem::path> places;
  if (is_there(runs_)) places.push_back(runs_);
  for (const auto& place : app::run_places()) {
    std::error_code ignored;  // The console's --runs takes the place of runs/.
    if (place != "runs" && !std::filesystem::equivalent(place, runs_, ignored))
      places.push_back(place);
  }
  return places;
}

std::map<std::string, std::filesystem::path> Workplace::all_runs() const {
  std::map<std::string, std::filesystem::path> runs;
  for (const auto& place : run_places()) {
    for (const auto& folder : folder_entries(place))
      runs.emplace(folder.filename().string(), folder);
  }
  return runs;
}

Result<std::filesystem::path> Workplace::folder_of(const std::string& run) const {
  for (const auto& place : run_places()) {
    if (is_plain_name(run) && is_there(place / run / "run.json")) return place / run;
  }
  // A training that is starting has only its log, and must not be taken for a study's run.
  if (is_plain_name(run) && !is_there(runs_ / (run + ".log"))) {
    for (const auto& place : run_places()) {
      if (auto newest = federation::newest_run_of(place, run)) return std::move(*newest);
    }
  }
  return Error{Errc::not_found, "there is no run '" + run + "' in " + runs_.string()};
}

Result<std::filesystem::path> Workplace::adapter_of(const std::string& run) const {
  HIPPOCRYPT_TRY(const auto folder, folder_of(run));
  if (is_there(folder / "adapter/adapter_config.json")) return folder / "adapter";
  return Error{Errc::not_found, run + " has no adapter yet; let the run finish first"};
}

Result<Json> Workplace::look(const std::string& run) {
  const auto folder = folder_of(run);
  auto word = trainings_.word_of(run);
  if (!folder && word.is_null()) return folder.error();
  if (!folder) return word;
  std::shared_ptr<LiveRun> live;
  {
    const std::lock_guard lock{mutex_};
    auto& known = live_[folder->string()];
    if (known == nullptr) known = std::make_shared<LiveRun>(*folder);
    live = known;
  }
  HIPPOCRYPT_TRY(auto state, live->look());
  if (!word.is_null() && state["status"] != "running") {
    // After its last round, the process still measures whether the run has helped.
    if (word["status"] == "starting")
      state["status"] = state["status"] == "finished" ? "running" : "starting";
    if (word["failure"] != "") state["failure"] = word["failure"];
  }
  state["federated"] = is_federated(*folder);
  state["control"] = check_control(run).has_value();
  return state;
}

Status Workplace::check_control(const std::string& run) const {
  HIPPOCRYPT_TRY(const auto folder, folder_of(run));
  if (may_control_ || !is_federated(folder)) return {};
  return Error{
      Errc::unavailable,
      "others take part in this run; start the console with --control to stop or delete it here"};
}

Status Workplace::delete_run(const std::string& run) {
  if (!folder_of(run) && text_in(trainings_.word_of(run), "status") == "failed") {
    trainings_.forget(run);  // It was refused before it had a folder.
    return {};
  }
  HIPPOCRYPT_TRY_VOID(check_control(run));
  HIPPOCRYPT_TRY(const auto folder, folder_of(run));
  if (folder.filename() != run) {
    return Error{Errc::not_found,
                 "to delete a run, give its full name: " + folder.filename().string()};
  }
  if (federation::is_claimed(folder) || text_in(trainings_.word_of(run), "status") == "starting") {
    return Error{Errc::unavailable, run + " is running; stop it before you delete it"};
  }
  // A queue of release 0.3.0 still has its decisions in the folder. A damaged one has none to save.
  if (const Status saved = app::ReviewQueue::take_over(folder);
      !saved && saved.error().code != Errc::malformed)
    return saved;
  HIPPOCRYPT_TRY_VOID(delete_path(folder));
  trainings_.forget(run);
  const std::lock_guard lock{mutex_};
  live_.erase(folder.string());
  return {};
}

}  // namespace hippocrypt::cli
