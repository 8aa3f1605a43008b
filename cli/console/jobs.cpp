#include "cli/console/jobs.hpp"

#include <algorithm>
#include <ctime>
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/plain_name.hpp"
#include "cli/console/files.hpp"
#include "cli/console/worker/worker.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::cli {
namespace {

constexpr int job_version = 1, most_running_jobs = 4;

}  // namespace

Result<Job> Job::create(Json request) {
  HIPPOCRYPT_TRY(auto folder,
                 federation::create_run_folder(app::results_folder, text_in(request, "work")));
  app::record_console_folder();
  Job job{std::move(folder)};
  request["version"] = job_version;
  request["created"] = std::time(nullptr);
  Status started = store_json(job.request_file(), request);
  if (started) started = job.start();
  if (started) return job;
  HIPPOCRYPT_TRY_VOID(job.remove());
  return started.error();
}

Result<Job> Job::find(const std::string& name) {
  Job job{std::filesystem::path{app::results_folder} / name};
  if (is_plain_name(name) && field_in(stored_json(job.request_file()), "version") == job_version)
    return job;
  return Error{Errc::not_found, "there is no result '" + name + "'; it may have been deleted"};
}

std::vector<Job> Job::all() {
  std::vector<Job> jobs;
  for (const auto& folder : folder_entries(app::results_folder)) {
    if (auto job = find(folder.filename().string())) jobs.push_back(std::move(*job));
  }
  return jobs;
}

Status Job::start() const {
  if (is_there(result_file())) return Error{Errc::unavailable, name() + " has finished already"};
  if (std::ranges::count_if(all(), [](const Job& job) { return job.process().is_running(); }) >=
      most_running_jobs) {
    return Error{Errc::unavailable, "four jobs are running already; wait for one, or stop it"};
  }
  return process().start({worker_command, "job", name()});
}

Status Job::remove() const {
  if (!process().is_running()) return delete_path(folder_);
  return Error{Errc::unavailable, name() + " is running; stop it before you delete it"};
}

bool Job::is_erased() const { return !is_there(request_file()); }

Status Job::remove_if_erased() const { return is_erased() ? delete_path(folder_) : Status{}; }

Json Job::state() const {
  Json state = process().state();
  if (state["status"] == "stopped" && is_there(result_file())) state["status"] = "finished";
  state["job"] = name();
  state["request"] = stored_json(request_file());
  state["progress"] = stored_json(progress_file());
  return state;
}

}  // namespace hippocrypt::cli
