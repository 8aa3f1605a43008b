#include "app/training/start_run.hpp"

#include "actors/processes/hospital_process.hpp"
#include "actors/simulation.hpp"
#include "app/inference/scoring/count_details.hpp"
#include "app/inference/scoring/unit_counts.hpp"
#include "app/inference/session/hint_maker.hpp"
#include "app/inference/weights/adapter_prompt.hpp"
#include "app/patients/recognition.hpp"
#include "app/planning/inherited_settings.hpp"
#include "app/planning/model_forecast.hpp"
#include "app/planning/placement/choice.hpp"
#include "app/planning/remaining_run.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/records/runs/verdict.hpp"
#include "app/settings/network/hospital_servers.hpp"
#include "app/settings/network/site_endpoints.hpp"
#include "app/settings/recipe.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/site_config.hpp"
#include "app/training/account_limits.hpp"
#include "app/training/before_charging.hpp"
#include "app/training/consent.hpp"
#include "app/training/evaluate_metrics.hpp"
#include "app/training/internal_run.hpp"
#include "app/training/interrupted_run.hpp"
#include "app/training/judge_run.hpp"
#include "app/training/lost_account.hpp"
#include "app/training/public_notes.hpp"
#include "app/training/recorded_columns.hpp"
#include "app/training/refusal_cause.hpp"
#include "app/training/run_options.hpp"
#include "app/training/run_patients.hpp"
#include "app/training/run_reservations.hpp"
#include "app/training/train_run.hpp"
#include "app/training/withdrawal_watch.hpp"
#include "base/file.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/client/backend/run_engine.hpp"
#include "federation/client/state/first_adapter.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/client/state/run_leftovers.hpp"
#include "federation/common/ledger_place.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* preparing_activity = "preparing the model and the notes";

/// Takes a request through the steps of start_run.
class RunStarter {
 public:
  RunStarter(RunRequest request, const RunOptions& options, RunChannel& channel)
      : request_{std::move(request)}, options_{options}, channel_{channel} {
    request_.config.privacy.is_first_use = options.first_use;
    request_.config.privacy.allows_overlap = options.allow_overlap;
    request_.config.privacy.allows_not_private |= options.allow_not_private;
    if (!options.engine) return;
    request_.config.encryption.engine = {.type = federation::EngineKind::supplied};
    resources_.engine = federation::guarded_engine(options.engine);
  }

  Result<actors::RunResult> run() {
    HIPPOCRYPT_TRY_VOID(check_run_options(request_, options_));
    auto result = prepare_and_train();
    if (!result) result = with_written_changes(result.error(), request_, resumed_);
    const Status shared = result ? write_result_files_with_prompt(result->run_folder) : Status{};
    if (!shared)
      channel_.note(Notice::warning("not_saved",
                                    "the result's page was not written: " + shared.error().detail));
    // The runs of a comparison have neither, and are measured by the comparison.
    if (result && !config().evaluation.only && (request_.invocation || request_.site)) {
      judge_run(
          {config(), resources_, *result, hospitals_, start_of_run(result->run_folder, config())},
          channel_);
    }
    resources_.engine.reset();  // Metrics open a model of their own.
    if (result && !options_.metrics.empty()) {
      StartingModel start = start_of_run(result->run_folder, config());
      // A run that only evaluates keeps no copy.
      if (config().evaluation.only && !first_adapter_.empty()) start = {first_adapter_};
      tell_metrics(options_.metrics, {config(), resources_, *result, hospitals_, start}, channel_);
    }
    // Whoever tries to resume a finished run hears how it ended.
    const std::string earlier = !result && resumed_ ? verdict_sentence(*resumed_) : "";
    if (!earlier.empty()) channel_.note(Notice::info("verdict", earlier));
    return result;
  }

  /// Returns the folder of a run that has failed or paused, if one of its patients has withdrawn.
  std::optional<std::filesystem::path> stopped_for_withdrawal() {
    if (folder_.empty() || !withdrawals_.has_withdrawal()) return std::nullopt;
    for (const std::size_t hospital : hospitals_)
      federation::delete_cached_inputs(folder_ / "hospitals" / config().hospitals[hospital].name);
    return folder_;
  }

 private:
  Result<actors::RunResult> prepare_and_train() {
    HIPPOCRYPT_TRY_VOID(federation::check_ledger_place(config().privacy));
    HIPPOCRYPT_TRY_VOID(federation::check_engine(config()));
    HIPPOCRYPT_TRY(server_site_, load_remote_server(config()));
    HIPPOCRYPT_TRY_VOID(find_earlier_runs());
    if (resumed_) {
      HIPPOCRYPT_TRY_VOID(check_can_resume(*resumed_));
      restore_reading(*resumed_, request_.config);
    }
    HIPPOCRYPT_TRY_VOID(choose_hospitals());
    const auto runs = request_.site ? request_.site->hospital.folder : options_.runs;
    take_account_limits(request_.config, hospitals_, resumed_ ? std::nullopt : std::optional{runs});
    HIPPOCRYPT_TRY_VOID(channel_.prepare_monitor(config()));
    if (!resumed_) recognise_unrecorded_runs(config(), hospitals_, runs);
    resources_.notes = std::make_shared<federation::RunNotes>(config(), std::move(request_.notes));
    HIPPOCRYPT_TRY_VOID(check_notes(intended(), channel_));
    HIPPOCRYPT_TRY_VOID(check_patients(intended(), runs, channel_));
    HIPPOCRYPT_TRY_VOID(check_not_interrupted(intended(), request_.written, runs));
    withdrawals_.watch(intended());
    HIPPOCRYPT_TRY_VOID(check_text_of_run(intended(), channel_));
    if (!options_.allow_infinite_account)
      HIPPOCRYPT_TRY_VOID(check_accounts_stay_finite(intended()));
    HIPPOCRYPT_TRY(dependencies_, check_dependencies(intended(), channel_));
    const privacy::ModelHistory inherited = inherited_history(dependencies_.all);
    HIPPOCRYPT_TRY_VOID(public_notes_.check(intended(), inherited, channel_));
    if (request_.kind == RunKind::join) HIPPOCRYPT_TRY_VOID(check_joining_account());
    HIPPOCRYPT_TRY_VOID(check_no_lost_account(intended(), runs, inherited));
    if (!resumed_) tell_changes();
    HIPPOCRYPT_TRY(CountDetails count, check_count_details(config()));
    resources_.scorer = unit_scorer(std::move(count.coder));
    IntendedRun announced = intended();
    if (!may_begin_) announced.hospitals.clear();  // No account will pay for a new run.
    HIPPOCRYPT_TRY(const auto forecasts, announce_run(announced, count.warnings, channel_));
    HIPPOCRYPT_TRY_VOID(reservations_.reserve(announced, forecasts));
    HIPPOCRYPT_TRY_VOID(config().encryption.engine.is_external() ? start_engine()
                                                                 : choose_backend());
    is_short_of_budget_ = !forecasts.empty() && !forecasts.begin()->second.covers_run();
    recorded_task_ = task_with_columns(intended());
    channel_.monitor().show(preparing_activity);
    if (request_.kind == RunKind::simulate) return run_simulation();
    return request_.kind == RunKind::train ? run_training() : run_participation();
  }

  const federation::FederationConfig& config() const { return request_.config; }
  IntendedRun intended() const {
    return {config(),
            *resources_.notes,
            hospitals_,
            resumed_,
            request_.kind == RunKind::train,
            request_.site.has_value(),
            first_adapter_};
  }

  /// Says in what a new run differs from a start that the user has chosen.
  void tell_changes() {
    if (!config().adapter.public_pairs.empty()) return;
    if (!request_.written || request_.site || config().adapter.start.empty()) return;
    const auto file = request_.written->document();
    if (!file) return;
    for (const Notice& notice : changes_from_start(*file, config())) channel_.note(notice);
  }

  Status find_earlier_runs() {
    if (request_.site) {
      resumed_ = unfinished_run_of(request_.site->hospital.folder,
                                   options_.resume.empty() ? config().run.name : options_.resume);
    } else if (!options_.resume.empty()) {
      HIPPOCRYPT_TRY(resumed_, find_run_in(options_.runs, options_.resume));
    } else if (!options_.from_adapter.empty()) {
      HIPPOCRYPT_TRY(first_adapter_, find_adapter(options_.runs, options_.from_adapter));
    }
    return {};
  }

  Status choose_hospitals() {
    if (request_.kind == RunKind::simulate) {
      hospitals_ = config().all_hospitals();
    } else if (request_.site) {
      hospitals_ = {hospital_index(config(), *request_.site)};
    } else {
      HIPPOCRYPT_TRY(hospitals_.emplace_back(), hospital_to_train(request_, options_, resumed_));
      request_.config.privacy.noise = federation::NoiseMode::own;  // Nobody is there to share it.
      fit_learning_rate(request_.config, 1);
    }
    return {};
  }

  /// A hospital whose account is lost looks like a new one, so the user must say which it is.
  Status check_joining_account() {
    const std::size_t hospital = hospitals_.front();
    HIPPOCRYPT_TRY(const bool is_new, federation::begins_account(config(), hospital));
    if (!is_new && options_.first_use &&
        config().privacy.ledger == federation::LedgerPlace::dataset) {
      channel_.note(Notice::info(
          "first_use_needless",
          "--first-use is no longer needed: " + config().hospitals[hospital].name +
              " has a privacy account; leave it out, so that a lost account is noticed"));
    }
    // The refusal waits for the aggregator, whose settings or run may not be those expected.
    may_begin_ = check_accepted_terms(intended(), *request_.site, channel_);
    return {};
  }

  Status start_engine() {
    channel_.monitor().show("loading the model into the engine");
    if (resources_.engine) return {};
    HIPPOCRYPT_TRY(resources_.engine, federation::start_engine(config().encryption.engine,
                                                               config().model.path, watcher()));
    return {};
  }

  Status choose_backend() {
    channel_.monitor().show("measuring this machine");
    const std::optional<federation::SiteFile>& site = request_.site ? request_.site : server_site_;
    HIPPOCRYPT_TRY(std::string choice, place_blocks(request_.config, resumed_,
                                                    site ? &*site : nullptr, &channel_.stop()));
    if (!choice.empty()) channel_.note(Notice::info("backend", std::move(choice)));
    return check_room_for_server(config(), site.has_value());
  }

  federation::Watcher watcher() {
    return {[this](const Notice& notice) { channel_.note(notice); },
            [this] { return channel_.stop().load(); }};
  }

  Status take_folder(const std::filesystem::path& folder) {
    HIPPOCRYPT_TRY_VOID(
        federation::keep_adapter_record(recorded_task_, config().model.path, folder));
    HIPPOCRYPT_TRY_VOID(federation::keep_used_models(folder, dependencies_.used));
    HIPPOCRYPT_TRY_VOID(federation::keep_start(config(), folder));
    if (!resumed_) HIPPOCRYPT_TRY_VOID(mark_reading_rules(folder));
    HIPPOCRYPT_TRY_VOID(keep_placement(config().encryption, folder));
    if (!first_adapter_.empty() && !config().evaluation.only)
      HIPPOCRYPT_TRY_VOID(federation::copy_first_adapter(config(), first_adapter_, folder));
    HIPPOCRYPT_TRY_VOID(reservations_.name_run(folder));
    channel_.attach(folder_ = folder);
    HIPPOCRYPT_TRY_VOID(public_notes_.record(intended(), folder, channel_));
    if (!request_.is_temporary) {
      HIPPOCRYPT_TRY_VOID(record_patients(intended(), folder));
      list_internal_run(intended(), folder, channel_);
    }
    HIPPOCRYPT_TRY_VOID(record_partitions(intended(), folder, channel_));
    std::error_code ignored;  // A run that trains again replaces its verdict.
    std::filesystem::remove(folder / verdict_file, ignored);
    // A simulation resumes with its saved overrides, so those of one resumption must not stay.
    const bool is_saved = request_.kind == RunKind::simulate && resumed_;
    if (request_.written && !is_saved)
      HIPPOCRYPT_TRY_VOID(request_.written->save(folder, config()));
    if (!request_.invocation || is_saved) return {};
    return save_invocation(folder, *request_.invocation);
  }

  /// Returns an engine's options with the fields that all three engines have.
  template <class EngineOptions>
  EngineOptions engine_options() {
    EngineOptions engine;
    engine.config = config();
    engine.resources = resources_;
    engine.resources.pairs_losses = judges_by_losses(config());
    engine.resources.before_step = [this](const std::atomic<bool>& stop) {
      return withdrawals_.allows_step(channel_, stop);
    };
    engine.is_capped = is_any_capped(intended());
    engine.stop = &channel_.stop();
    engine.on_event = [this](const Event& event) { channel_.tell(event); };
    engine.on_run_folder = [this](const std::filesystem::path& folder) {
      return take_folder(folder);
    };
    if (RunMonitor* monitor = options_.monitor) {
      engine.resources.on_work = [monitor](const federation::WorkReport& report) {
        monitor->hear(report);
      };
    }
    return engine;
  }

  Result<actors::RunResult> run_simulation() {
    auto engine = engine_options<actors::SimulationOptions>();
    engine.runs = options_.runs;
    engine.resume = resumed_;
    engine.continues = first_adapter_;
    return actors::simulate(engine);
  }

  Result<actors::RunResult> run_training() {
    auto engine = engine_options<TrainOptions>();
    engine.hospital = hospitals_.front();
    engine.runs = options_.runs;
    engine.resume = resumed_;
    if (config().encryption.uses_server()) {
      engine.server_site = server_site_;
    } else if (!config().server.site.empty() && !config().encryption.is_automatic()) {
      channel_.note(Notice::info("backend",
                                 "this run computes locally, so the remote blind server "
                                 "is not used; --backend encrypted uses it"));
    }
    engine.resume_command = train_resume_command(*request_.invocation, options_.hospital);
    return train_hospital(engine);
  }

  Result<actors::RunResult> run_participation() {
    const federation::SiteFile& site = *request_.site;
    auto engine = engine_options<actors::HospitalProcessOptions>();
    engine.index = hospitals_.front();
    engine.aggregator =
        connector_options(site.tls, site.hospital.aggregator, net::Role::aggregator);
    engine.servers = server_peers(site);
    engine.hints =
        site_hints(site.hospital, engine.config, HintUse::training, watcher().observer());
    engine.folder = site.hospital.folder;
    engine.signing_key = site.hospital.signing_key;
    engine.shared_noise = site.hospital.shared_noise;
    engine.report_budget = site.hospital.report_budget;
    engine.inherited = inherited_history(dependencies_.all);
    engine.stated_hospitals = study_hospitals(*resources_.notes, engine.index);
    engine.check_start = std::bind_front(check_accepted_start, site.federation, resumed_);
    engine.run = options_.resume;
    engine.may_begin = may_begin_;
    engine.is_short_of_budget = is_short_of_budget_;
    engine.reload = channel_.monitor().reload;
    engine.connected = channel_.monitor().connected;
    engine.on_run_folder = [this](const std::filesystem::path& folder) -> Status {
      HIPPOCRYPT_TRY_VOID(take_folder(folder));
      channel_.monitor().show(preparing_activity);
      channel_.note(
          Notice::info("run_folder", "joined; this hospital keeps the run in " + folder.string()));
      return {};
    };
    channel_.monitor().show("waiting for the aggregator");
    return actors::join_federation(engine);
  }

  RunRequest request_;
  const RunOptions& options_;
  RunChannel& channel_;
  WithdrawalWatch withdrawals_{request_.config};
  std::filesystem::path folder_;                     ///< is empty until the run has one
  std::optional<federation::SiteFile> server_site_;  ///< that server.site names
  RunDependencies dependencies_;
  PublicNotes public_notes_;
  RunReservations reservations_;
  task::TaskConfig recorded_task_;
  Status may_begin_;
  bool is_short_of_budget_ = false;
  federation::HospitalResources resources_{.tokens = request_.tokens};
  std::vector<std::size_t> hospitals_;  ///< that this process trains for
  std::optional<std::filesystem::path> resumed_;
  std::filesystem::path first_adapter_;  ///< that RunOptions::from_adapter names
};

/// After a withdrawal, the run resumes as it would in a new process, which reads the notes again.
Result<actors::RunResult> run_past_withdrawals(RunRequest request, RunOptions options,
                                               RunChannel& channel) {
  // Notes that the caller has supplied are handed over, so they cannot be read again.
  const bool can_resume = request.notes.by_hospital.empty();
  while (true) {
    RunRequest own = std::move(request);
    request = can_resume ? own : RunRequest{};
    RunStarter starter{std::move(own), options, channel};
    auto result = starter.run();
    const auto folder = result ? std::nullopt : starter.stopped_for_withdrawal();
    if (!folder || !channel.resume()) return result;
    // The engine cannot tell a pause from a stop, and has recorded the latter.
    channel.note(Notice::warning("paused", "the run was stopped by a patient's withdrawal"));
    if (!can_resume) {
      return Error{Errc::cancelled, "a patient has withdrawn, so the run has stopped; resume " +
                                        folder->string() + " to continue without them"};
    }
    options.allow_overlap = false;  // It has confirmed nothing about this withdrawal.
    // A `train` without a checkpoint has charged nothing, and begins again.
    if (request.kind == RunKind::train && !is_there(*folder / "checkpoints")) continue;
    options.resume = request.site ? run_name_of(*folder) : folder->string();
    options.from_adapter.clear();
    options.first_use = false;
  }
}

}  // namespace

Result<actors::RunResult> start_run(RunRequest request, const RunOptions& options) {
  HIPPOCRYPT_CHECK(request.site.has_value() == (request.kind == RunKind::join));
  HIPPOCRYPT_CHECK(request.invocation || request.kind != RunKind::train);
  RunChannel channel{options};
  auto result = run_past_withdrawals(std::move(request), options, channel);
  const Status closed = channel.close();
  // The run's own error says more than a failure to write its events, but less than the exception
  // that has stopped it.
  if (!closed && (result || closed.error().code == Errc::cancelled)) return closed.error();
  return result;
}

}  // namespace hippocrypt::app
