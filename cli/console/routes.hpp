#pragma once
// Internal to cli/console: what can be asked of it. cli/console/README.md describes the API.

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>

#include "base/net/http/router.hpp"
#include "cli/console/json_fields.hpp"
#include "cli/console/live_run.hpp"
#include "cli/console/trainings.hpp"

namespace hippocrypt::cli {

/// What all requests share.
class Workplace {
 public:
  Workplace(std::filesystem::path runs, bool may_control, AllowedPaths paths)
      : runs_{std::move(runs)},
        may_control_{may_control},
        paths_{std::move(paths)},
        trainings_{runs_} {}

  const std::filesystem::path& runs() const { return runs_; }
  const AllowedPaths& paths() const { return paths_; }
  Trainings& trainings() { return trainings_; }
  /// Returns the folders that hold runs: that of --runs, and those of a study's parties.
  std::vector<std::filesystem::path> run_places() const;
  /// Returns the folder of each run by its name.
  std::map<std::string, std::filesystem::path> all_runs() const;
  /// Errors: not_found.
  Result<std::filesystem::path> adapter_of(const std::string& run) const;
  /// Privacy accounts keep the run's charges. Errors: not_found, unavailable (it is running), io.
  Status delete_run(const std::string& run);
  /// Returns whether requests may change the study of this folder.
  bool may_change_study() const { return may_control_ || !paths_.options().has_password; }
  /// The folder of an existing run. Errors: not_found.
  Result<std::filesystem::path> folder_of(const std::string& run) const;
  /// What LiveRun::look() says, or what is known of a run without a record. Errors: not_found,
  /// those of load_run_record.
  Result<nlohmann::ordered_json> look(const std::string& run);
  /// Whether the console may stop and continue this run. Errors: unavailable (it only shows it).
  Status check_control(const std::string& run) const;

 private:
  const std::filesystem::path runs_;
  const bool may_control_;  ///< runs of a real federation, too
  const AllowedPaths paths_;
  Trainings trainings_;
  std::mutex mutex_;  // guards the map
  std::map<std::string, std::shared_ptr<LiveRun>> live_;
};

/// Returns whether the run is one party's side of a real federation, with no configuration of its
/// own.
bool is_federated(const std::filesystem::path& run_folder);

/// Returns {path, reading options} of a request, if it may read those notes. Errors:
/// invalid_config.
Result<Json> allowed_notes(const Json& body, const AllowedPaths& paths);

/// Returns whether the browser is that of whoever started the console, with no proxy in between.
bool is_at_this_machine(const net::HttpExchange& exchange, const AllowedPaths& paths);

/// Errors: unavailable (the browser is not at this machine).
Status check_may_review(const net::HttpExchange& exchange, const Workplace& workplace);

/// The workplace must outlive the router.
void add_run_routes(net::HttpRouter& router, Workplace& workplace);
void add_budget_routes(net::HttpRouter& router, Workplace& workplace);
void add_training_routes(net::HttpRouter& router, Workplace& workplace);
void add_note_routes(net::HttpRouter& router, Workplace& workplace);
void add_download_routes(net::HttpRouter& router, Workplace& workplace);
void add_job_routes(net::HttpRouter& router, Workplace& workplace);
void add_review_routes(net::HttpRouter& router, Workplace& workplace);
void add_study_routes(net::HttpRouter& router, Workplace& workplace);
void add_playground_routes(net::HttpRouter& router, Workplace& workplace);

}  // namespace hippocrypt::cli
