#pragma once
// Internal to cli/console: starts, stops and continues runs. Each is a process of its own that
// outlives the console.

#include <filesystem>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <string>

#include "cli/console/allowed_paths.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// For any number of threads.
class Trainings {
 public:
  explicit Trainings(std::filesystem::path runs) : runs_{std::move(runs)} {}

  /// Starts the file `config`, which holds `loaded`. Returns the run's name; its folder appears
  /// once the model is open. Errors: io.
  Result<std::string> start(const std::filesystem::path& config,
                            const federation::FederationConfig& loaded);
  /// Starts `train --internal` on a study's run, and returns the name of the own model's run.
  /// Errors: io.
  Result<std::string> start_own_model(const std::filesystem::path& study,
                                      const std::string& hospital);
  /// Errors: unavailable (it is being run), those of invocation_of_run and AllowedPaths::load, io.
  Status resume(const std::string& run, const AllowedPaths& paths);
  /// Removes what is kept beside the folder of a deleted run.
  void forget(const std::string& run);

  /// What there is to say of a run that this console has started and that has no record yet, or
  /// whose process said why it ended: {run, status, failure}. Null: nothing.
  nlohmann::ordered_json word_of(const std::string& run);

 private:
  std::filesystem::path log_of(const std::string& run) const { return runs_ / (run + ".log"); }
  std::string free_name(const std::string& wanted) const;
  Status launch(const std::string& run, const std::vector<std::string>& arguments);

  const std::filesystem::path runs_;
  std::mutex mutex_;  // guards all below
  struct Process {
    pid_t id = 0;  ///< 0: it has ended
    int exit_code = 0;
  };
  std::map<std::string, Process> started_;
};

}  // namespace hippocrypt::cli
