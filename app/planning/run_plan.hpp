#pragma once
// Everything that `plan` foresees of a run, and what follows from it.

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/planning/calibration.hpp"
#include "app/planning/disk_forecast.hpp"
#include "app/planning/evaluation_forecast.hpp"
#include "app/planning/learning_advice.hpp"
#include "app/planning/placement/placement_table.hpp"
#include "app/planning/verdict_forecast.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/plan/aggregator_traffic.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "federation/plan/link_traffic.hpp"
#include "federation/plan/memory_forecast.hpp"
#include "federation/plan/server_traffic.hpp"
#include "federation/secagg/common/params.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::app {

/// Returns the fewest contributors of a round that counts.
std::uint32_t quorum_of_run(const federation::FederationConfig& config);

/// Which command the run is planned for.
enum class PlannedFor : std::uint8_t {
  train,     ///< one hospital, on all processors, without an aggregator
  simulate,  ///< all of them in one process
  join       ///< one hospital of a federation over the network; the others are not looked at
};
const char* to_string(PlannedFor command);

struct HospitalPlan {
  std::string name;
  std::vector<Notice> warnings;
  federation::AggregatorTraffic aggregator;  ///< zeros where one hospital trains alone
  federation::BudgetForecast budget;
  std::optional<federation::AccountCheck> account = {};  ///< none with a ledger of the run
};

/// Holds the seconds that all planned hospitals take together.
struct PhaseSeconds {
  double preparation = 0, row_steps = 0, model_steps = 0;
};

/// Describes the public start that must be trained first.
struct StartForecast {
  std::uint64_t pairs = 0, steps = 0;
  std::optional<double> seconds = {};
  std::uint64_t peak_bytes = 0;

  std::string sentence() const;
};

struct RunPlan {
  explicit RunPlan(model::ModelConfig of_model) : shape{std::move(of_model)} {}

  federation::FederationConfig config;
  model::ModelConfig shape;
  PlannedFor command = PlannedFor::simulate;
  /// An epoch over the patients takes this share of their text, since a step limits each one's.
  double text_per_epoch = 1;
  bool has_remote_server = false;  ///< of server.site
  std::size_t processors = 1;
  std::size_t values = 0;            ///< trained values of the adapter
  federation::ServerTraffic server;  ///< of each hospital
  double padding = 0;                ///< the share of the tokens that a blind server gets
  /// Holds one hospital's traffic with an adapter on all layers; 0 unless hidden states are kept.
  std::uint64_t all_layers_bytes = 0;
  federation::MemoryForecast memory;
  DiskForecast disk;  ///< of a hospital of the mean size
  std::optional<VerdictForecast> verdict;
  bool has_one_note_each = true;  ///< No patient has more than one sequence.
  federation::NoteTokens tokens;  ///< This and the next two are means over the hospitals.
  double units = 0, batch_tokens = 0;
  federation::Speeds speeds;  ///< They are measured if there is a placement, and else assumed.
  double feature_tokens = 0;  ///< These pass the model for stored rows, with any padding.
  std::optional<federation::FederationConfig> other_kind;  ///< as in PlanInputs
  std::optional<federation::secagg::Params> secagg;        ///< where it is on
  std::optional<Calibration> calibration;
  std::string calibration_missing;      ///< why there is none
  std::vector<HospitalPlan> hospitals;  ///< that are planned
  std::optional<EvaluationForecast> evaluation;
  std::optional<PlacementTable> placement;            ///< none with --no-calibration
  std::vector<federation::FederationConfig> efforts;  ///< as in PlanInputs
  std::optional<LearningAdvice> advice;
  std::vector<federation::Partition> partitions;
  privacy::Statement statement;  ///< that the model will have at worst
  std::optional<StartForecast> start;

  bool is_alone() const { return command == PlannedFor::train; }
  /// Returns whether this process holds one hospital, and no other party.
  bool is_hospital_process() const { return command == PlannedFor::join || has_remote_server; }
  /// Returns the held-out losses between rounds that take notes through the model.
  std::uint32_t computed_evaluations() const;
  /// Products of one hospital's round, and of all that it takes part in with the evaluations.
  federation::Traffic server_round() const;
  federation::Traffic server_products(const HospitalPlan& hospital) const;
  /// Returns all that the first hospital exchanges with the blind server.
  std::uint64_t server_bytes() const;
  federation::Traffic aggregator_total(const HospitalPlan& hospital) const;
  /// Of one round, with what links between processes add; without heartbeats.
  federation::Traffic network_round(const HospitalPlan& hospital) const;

  /// Hospitals of one process that work at a time, as `simulate` lets them.
  std::size_t at_work() const;
  /// Returns the threads of one hospital while all of those are at work.
  std::size_t hospital_threads() const;
  /// Returns how long all hospitals take together for work that one has done alone, on its threads.
  double seconds_for_all(const Timing& alone) const;
  /// Measured where there is a calibration, else from shapes.
  std::uint64_t peak_bytes() const;
  /// Returns the model's time for one hospital with these notes and this backend. `other` is the
  /// run's configuration, or that of another effort or kind of adapter.
  federation::RunTime modelled_time(federation::FederationConfig other) const;
  /// The following are seconds of all hospitals in this process, which share the processors. What
  /// `other` changes of the timed work is taken from the model, at the pace that was timed.
  PhaseSeconds phase_seconds(const federation::FederationConfig& other, std::uint32_t rounds) const;
  /// These return nothing without a calibration.
  std::optional<double> seconds_of(const federation::FederationConfig& other,
                                   std::optional<std::uint32_t> rounds = {}) const;
  std::optional<double> run_seconds() const { return seconds_of(config, allowed_rounds()); }
  std::optional<double> seconds_with_start() const;
  double round_seconds(const Calibration& timed) const;
  /// Returns the most rounds that a hospital's budget allows.
  std::uint32_t allowed_rounds() const;

  /// Fewest contributors of a round that counts.
  std::uint32_t quorum() const { return quorum_of_run(config); }

  /// Every hospital's budget allows every round.
  bool budgets_suffice() const;
};

struct PlannedSite {
  std::size_t hospital = 0;  ///< which of config.hospitals
  federation::SiteFile file;
};

struct PlanInputs {
  federation::FederationConfig config;
  federation::NoteSupply notes;
  /// The same file with each training.effort that it allows; none without a recipe.
  std::vector<federation::FederationConfig> efforts;
  /// The same file with the other kind of adapter, plain or activated, if it allows both.
  std::optional<federation::FederationConfig> other_kind;
  std::optional<PlannedSite> site;  ///< that joins over the network; none: all run in one process
  bool calibrate = true;            ///< of a site only with an external engine
  std::filesystem::path scratch;
  AssumedServer assumed;
  const std::atomic<bool>* stop = nullptr;  ///< ends the wait for a server; may be null
  std::optional<federation::SiteFile> server_site = {};  ///< that server.site names

  /// Returns the hospitals whose notes are looked at.
  std::vector<std::size_t> planned() const {
    return site ? std::vector{site->hospital} : config.all_hospitals();
  }
  /// Returns the file that names the remote blind servers, or null.
  const federation::SiteFile* site_file() const {
    if (site) return &site->file;
    return server_site ? &*server_site : nullptr;
  }
};

/// Charges and enrols nothing. Only with the oracle "auto" is a site's server asked, for its speed.
/// Errors: those of opening the model, of make_local_plan, of the forecasts and of calibrate, but
/// for limit_exceeded, which leaves the calibration out.
Result<RunPlan> plan_run(PlanInputs options);

/// Appends the warnings of every hospital to `warnings`.
std::vector<Notice> hospital_warnings(const RunPlan& plan, std::vector<Notice> warnings = {});
/// Returns the first line of both texts below, and an empty one.
std::string plan_heading(const RunPlan& plan);
/// Returns the epochs, the batch size and the learning rate; it is empty if nothing is trained.
std::string training_sentence(const RunPlan& plan);
/// Returns what decides whether to start the run, on one screen.
std::string plan_summary(const RunPlan& plan);
/// Returns the summary's sentence about the traffic, which is empty without any.
std::string traffic_sentence(const RunPlan& plan);
nlohmann::ordered_json traffic_json(const federation::Traffic& traffic);
/// Tables and sentences.
std::string plan_text(const RunPlan& plan);
/// Bytes, seconds and epsilons as numbers; what is not known or has no bound is null.
nlohmann::ordered_json plan_json(const RunPlan& plan);

}  // namespace hippocrypt::app
