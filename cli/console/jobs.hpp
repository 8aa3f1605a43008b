#pragma once
// Internal to cli/console: long work other than training. Each job is a folder and a process.

#include <filesystem>
#include "app/patients/console_files.hpp"
#include "cli/console/background.hpp"

namespace hippocrypt::cli {

class Job {
 public:
  /// Stores the request, whose field `work` names a worker's function, and starts it. Errors: those
  /// of start.
  static Result<Job> create(Json request);
  /// Errors: not_found.
  static Result<Job> find(const std::string& name);
  static std::vector<Job> all();

  /// Starts or continues the job. Errors: unavailable (it runs, has finished, or too many run), io.
  Status start() const;
  Status stop() const { return process().stop(); }
  /// Errors: unavailable (it runs), io.
  Status remove() const;
  /// Returns whether a patient's withdrawal has deleted the job since it was found.
  bool is_erased() const;
  /// Deletes what its own process has written since then. Errors: io.
  Status remove_if_erased() const;
  /// Returns {job, status, failure, request, progress}. The status is finished, or that of its
  /// process.
  Json state() const;

  std::string name() const { return folder_.filename().string(); }
  std::filesystem::path request_file() const { return folder_ / app::job_request_file; }
  std::filesystem::path progress_file() const { return folder_ / "progress.json"; }
  std::filesystem::path result_file() const { return folder_ / app::job_result_file; }
  std::filesystem::path table_file() const { return folder_ / app::job_table_file; }

 private:
  explicit Job(std::filesystem::path folder) : folder_{std::move(folder)} {}
  BackgroundProcess process() const { return BackgroundProcess{folder_ / "log"}; }

  std::filesystem::path folder_;
};

}  // namespace hippocrypt::cli
