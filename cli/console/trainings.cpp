#include "cli/console/trainings.hpp"

#include "app/records/runs/invocation.hpp"
#include "base/file.hpp"
#include "cli/console/child.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/exit_codes.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::cli {

Result<std::string> Trainings::start(const std::filesystem::path& config,
                                     const federation::FederationConfig& loaded) {
  const std::lock_guard lock{mutex_};
  const std::string& wanted = loaded.run.name;
  const std::string run = free_name(wanted);
  const char* command = loaded.hospitals.size() == 1 ? "train" : "simulate";
  std::vector<std::string> arguments{command, config.string(), "--runs=" + runs_.string()};
  if (loaded.privacy.allows_overlap) arguments.emplace_back("--allow-overlap");
  if (run != wanted) arguments.push_back("--set=run.name=" + run);
  HIPPOCRYPT_TRY_VOID(launch(run, arguments));
  return run;
}

Result<std::string> Trainings::start_own_model(const std::filesystem::path& study,
                                               const std::string& hospital) {
  const std::lock_guard lock{mutex_};
  std::string run = free_name(hospital + "-own");
  HIPPOCRYPT_TRY_VOID(
      launch(run, {"train", "--internal", "--hospital=" + hospital, "--runs=" + runs_.string(),
                   "--set=run.name=" + run, "--", study.string()}));
  return run;
}

/// The caller holds the lock.
std::string Trainings::free_name(const std::string& wanted) const {
  std::string run = wanted;
  // A run that was refused before it had a folder does not use up its name.
  const auto is_starting = [this](const std::string& name) {
    return started_.contains(name) && started_.at(name).id != 0;
  };
  for (int i = 2; is_there(runs_ / run) || is_starting(run); ++i)
    run = wanted + '-' + std::to_string(i);
  return run;
}

Status Trainings::resume(const std::string& run, const AllowedPaths& paths) {
  const auto folder = runs_ / run;
  if (federation::is_claimed(folder)) {
    return Error{Errc::unavailable, run + " is already running"};
  }
  HIPPOCRYPT_TRY(const auto invocation, invocation_of_run(folder));
  if (AllowedPaths::is_upload(invocation.config))
    HIPPOCRYPT_TRY_VOID(paths.load(invocation.config));
  const std::lock_guard lock{mutex_};
  if (is_there(folder / "aggregator")) {
    return launch(run, {"simulate", "--resume=" + folder.string(), "--runs=" + runs_.string()});
  }
  std::vector<std::string> arguments{"train", invocation.config.string(),
                                     "--resume=" + folder.string()};
  for (const std::string& text : invocation.overrides) arguments.push_back("--set=" + text);
  return launch(run, arguments);
}

void Trainings::forget(const std::string& run) {
  const std::lock_guard lock{mutex_};
  started_.erase(run);
  std::error_code ignored;
  std::filesystem::remove(log_of(run), ignored);
  std::filesystem::remove(notices_file(log_of(run)), ignored);
}

/// Under the lock.
Status Trainings::launch(const std::string& run, const std::vector<std::string>& arguments) {
  std::error_code error;
  std::filesystem::create_directories(runs_, error);
  HIPPOCRYPT_TRY(const pid_t process, start_apart(arguments, log_of(run)));
  started_[run] = {process, 0};
  return {};
}

nlohmann::ordered_json Trainings::word_of(const std::string& run) {
  const std::lock_guard lock{mutex_};
  const auto found = started_.find(run);
  if (found == started_.end()) return nullptr;
  Process& process = found->second;
  if (process.id != 0) {
    const auto exit_code = ended(process.id);
    if (!exit_code) return {{"run", run}, {"status", "starting"}, {"failure", ""}};
    process = {0, *exit_code};
  }
  if (process.exit_code == exit_ok || process.exit_code == exit_interrupted) return nullptr;
  std::string cause = text_in(failure_beside(log_of(run)), "text");
  if (cause.empty()) cause = silent_failure(process.exit_code);
  return {{"run", run}, {"status", "failed"}, {"failure", cause}};
}

}  // namespace hippocrypt::cli
