#include "app/training/train_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>

#include "app/inference/oracle_session.hpp"
#include "app/runs/run_summary.hpp"
#include "app/training/train_events.hpp"
#include "app/training/train_settings.hpp"
#include "base/allocation.hpp"
#include "base/file.hpp"
#include "base/parallel.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/client/data/text_beginning.hpp"
#include "federation/client/local_site.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/client/state/durable_steps.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/client/training/heldout_loss.hpp"
#include "federation/client/training/solo_trainer.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::app {
namespace {

using federation::Checkpoint;
using federation::FederationConfig;

/// Without noise no delta depends on it, but whoever trains should know.
void note_full_lots(TrainEvents& events, const privacy::DpSgdParams& params) {
  if (federation::is_private(params) || params.overflow_probability < 0.01) return;
  events.note(fmt::format(
      "warning: with probability {:.2g} a batch has more tokens than a step can hold, so patients "
      "or notes are dropped from it at random; raise encryption.train_tiles or "
      "training.accumulate, or lower privacy.sampling_rate",
      params.overflow_probability));
}

/// Whether the run can go on with `settings` and has something left to do. Errors: mismatch.
Status check_checkpoint(const TrainOptions& options, const Checkpoint& checkpoint,
                        const std::vector<federation::Setting>& settings) {
  const bool has_adapter = is_there(*options.resume / "adapter");
  const std::string going_on =
      "; to continue from its adapter, give the new run --set " +
      shell_word("adapter.start=" + std::filesystem::absolute(*options.resume).string());
  if (const Status same = federation::check_same_settings(checkpoint.settings, settings); !same) {
    return Error{same.error().code, same.error().detail + (has_adapter ? going_on : "")};
  }
  const auto& run = options.config.run;
  const bool has_steps_left =
      checkpoint.steps_done < std::uint64_t{run.rounds} * run.steps_per_round;
  // It may have been killed between its last checkpoint and its adapter.
  if (has_steps_left || !has_adapter) return {};
  return Error{Errc::mismatch, options.resume->string() + " has taken all of its " +
                                   std::to_string(checkpoint.steps_done) +
                                   " steps; start a new run without --resume" + going_on};
}

/// What a run is made of while it goes on.
class SoloRun {
 public:
  SoloRun(const TrainOptions& options, TrainEvents& events, std::filesystem::path folder,
          Checkpoint state)
      : options_{options},
        folder_{std::move(folder)},
        state_{std::move(state)},
        record_{federation::start_record(
            options.config, {&options.config.hospitals[options.hospital], 1}, folder_)},
        store_{folder_ / "checkpoints", options.config.training.checkpoints_kept},
        events_{events},
        base_bytes_up_{state_.bytes_up},
        base_bytes_down_{state_.bytes_down},
        base_seconds_{state_.seconds} {}
  SoloRun(const SoloRun&) = delete;
  SoloRun& operator=(const SoloRun&) = delete;

  Status set_up(const model::ModelConfig& config,
                std::shared_ptr<const model::ClientWeights> weights, federation::LocalPlan plan,
                std::unique_ptr<OracleSession> session) {
    session_ = std::move(session);
    federation::LocalSiteOptions site;
    site.config = std::make_shared<const FederationConfig>(options_.config);
    site.index = options_.hospital;
    site.ledger = folder_ / entry().ledger;  // an absolute path stays
    site.run_folder = folder_;
    site.ledger_mode =
        options_.resume ? privacy::LedgerMode::must_exist : privacy::LedgerMode::create_if_missing;
    site.run = record_.run;
    site.noise_seed = federation::noise_seed_file(folder_, entry().name);
    HIPPOCRYPT_TRY(record_.dp_forward, federation::forward_record(options_.config, config->hidden));
    const bool is_private = federation::is_private(options_.config.privacy);
    site.lots = is_private ? federation::LotSource::secret : federation::LotSource::seeded_by_step;
    site.threads = machine_threads();
    HIPPOCRYPT_TRY(site_, federation::LocalSite::create(std::move(site), config, std::move(weights),
                                                        std::move(plan), session_->oracle()));
    for (const auto& sentence : site_->data_report().reading) events_.note(sentence);
    events_.note(federation::describe(site_->data_report(), site_->train_units()));
    for (const auto& warning : site_->data_report().warnings) {
      events_.note("warning: " + warning);
    }
    if (!site_->account_note().empty()) events_.note(site_->account_note());
    site_->engine().watch(options_.on_stage);
    HIPPOCRYPT_TRY_VOID(prepare());
    HIPPOCRYPT_TRY_VOID(options_.resume ? restore() : measure_start());
    return is_private ? open_journal() : Status{};
  }

  Result<actors::RunResult> run() {
    HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
    keep_memory_between_steps();
    events_.begin(folder_, record_.run, site_->trainer().steps_done(),
                  site_->engine().params().relation);
    if (!options_.resume) events_.tell(events::Evaluation{0, state_.loss_before});
    const auto& config = options_.config;
    use_step_capacity();
    const federation::SoloPlan plan{config.run.rounds, config.run.steps_per_round,
                                    config.training.checkpoint_every};
    report_work(nullptr);
    const Status trained = federation::train_solo(
        site_->trainer(), plan, state_.values, *options_.stop,
        [this](const auto& report) { on_step(report); }, [this] { return keep(); },
        [this](std::uint32_t round) { return evaluate_before(round); });
    const std::string wraps = wrap_warning(session_->hospital_oracle());
    if (!wraps.empty()) events_.note(wraps);
    const Status ended = end(trained);
    HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
    if (!trained) return explained(trained.error());
    HIPPOCRYPT_TRY_VOID(ended);
    HIPPOCRYPT_TRY_VOID(events_.status());
    const actors::HeldoutSize size{entry().name, site_->heldout().size(),
                                   federation::predicted_tokens(site_->heldout())};
    return actors::RunResult{folder_, record_, {{size.hospital, size}}};
  }

 private:
  federation::HospitalRecord& entry() { return record_.hospitals.front(); }
  std::uint64_t total_steps() const {
    return std::uint64_t{options_.config.run.rounds} * options_.config.run.steps_per_round;
  }
  double epsilon() { return site_->engine().spent().epsilon; }
  void use_step_capacity() {
    const auto& config = options_.config;
    session_->set_capacity(federation::step_room(config.training, config.encryption).pass_tokens);
  }
  /// The display goes on showing the training during an evaluation between rounds.
  Result<double> heldout_loss(federation::WorkKind kind) {
    session_->set_capacity(federation::eval_capacity(options_.config.encryption));
    auto loss = federation::heldout_loss_of(
        *site_, state_.values, kind,
        kind == federation::WorkKind::training ? nullptr : options_.on_work);
    note_warnings();
    return loss;
  }

  /// Only public settings decide when it evaluates, and a blind server gets one padded batch.
  Status evaluate_before(std::uint32_t round) {
    if (!options_.config.simulation.evaluates_before(round)) return {};
    double loss = state_.loss_before;
    if (round > 1) {
      HIPPOCRYPT_TRY(loss, heldout_loss(federation::WorkKind::training));
      use_step_capacity();
      events_.tell(events::Evaluation{site_->trainer().steps_done(), loss});
    }
    events_.set_heldout_loss(loss);
    return {};
  }

  void note_warnings() {
    for (const std::string& warning : site_->trainer().take_warnings()) events_.note(warning);
  }

  /// Reports a step, which counts through the whole run, as one of its round. A report without
  /// `report` says that training begins.
  void report_work(const federation::StepReport* report) {
    if (!options_.on_work) return;
    const std::uint64_t steps = options_.config.run.steps_per_round;
    const std::uint64_t before = report ? report->step - 1 : site_->trainer().steps_done();
    if (before >= total_steps()) return;
    options_.on_work({federation::WorkKind::training, options_.hospital,
                      static_cast<std::uint32_t>(before / steps + 1),
                      report ? before % steps + 1 : 0, steps, report ? report->tokens : 0});
  }

  /// This can take minutes, so a new run that ends here says how it ended.
  Status prepare() {
    const federation::Watcher watcher{[this](const std::string& line) { events_.note(line); },
                                      [this] { return options_.stop->load(); }};
    Status prepared = site_->prepare(session_->hospital_oracle(), watcher);
    if (prepared || options_.resume) return prepared;
    record_.status = federation::RunStatus::failed;
    entry().failure = prepared.error().detail;
    HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
    return prepared;
  }

  Status measure_start() {
    state_.values = site_->start_values();
    HIPPOCRYPT_TRY(state_.loss_before, heldout_loss(federation::WorkKind::loss_before));
    entry().loss_before = state_.loss_before;
    return {};
  }

  Status restore() {
    if (state_.values.size() != site_->start_values().size()) {
      return Error{Errc::mismatch, "the checkpoint's adapter has a different size"};
    }
    HIPPOCRYPT_TRY_VOID(site_->trainer().restore(std::move(state_.optimizer), state_.steps_done));
    entry().loss_before = state_.loss_before;
    site_->engine().restore_clip(state_.clip);
    events_.note(fmt::format("continues after step {} of {}", state_.steps_done, total_steps()));
    return {};
  }

  /// Applies what an earlier process had released after its last checkpoint, and keeps it; a new
  /// run keeps its start, so that its first steps can be applied again, too.
  Status open_journal() {
    HIPPOCRYPT_TRY(
        steps_, federation::DurableSteps::open(
                    *site_,
                    {folder_ / "checkpoints" / "steps.journal", hash_of_settings(state_.settings),
                     site_->trainer().steps_done(), total_steps(), options_.on_stage},
                    state_.values));
    const std::uint64_t replayed = steps_->taken_again();
    if (options_.resume && replayed == 0) return {};
    if (replayed > 0) {
      events_.note(
          fmt::format("{} step{} after it {} in the journal: applied again, not charged again",
                      replayed, replayed == 1 ? "" : "s", replayed == 1 ? "was" : "were"));
    }
    return keep();
  }

  void reach(privacy::LotStage stage) const {
    if (options_.on_stage) options_.on_stage(stage);
  }

  void on_step(const federation::StepReport& report) {
    reach(privacy::LotStage::applied);
    events_.add(report);
    report_work(&report);
    if (events_.ends_round(report.step)) end_round(report.step);
    const bool due = report.step % options_.config.training.log_every == 0;
    if (due || report.step == total_steps()) events_.end_interval(epsilon());
  }

  void end_round(std::uint64_t steps) {
    federation::metrics::Hospital so_far;
    so_far.epsilon = epsilon();
    so_far.delta = site_->engine().delta_total();
    so_far.steps = steps;
    so_far.bytes_up = session_->bytes_up();
    so_far.bytes_down = session_->bytes_down();
    events_.end_round(so_far);
    note_warnings();
  }

  Status keep() {
    update_costs();
    state_.optimizer = site_->trainer().optimizer_state();
    state_.clip = site_->engine().clip();
    HIPPOCRYPT_TRY_VOID(store_.save(state_));
    reach(privacy::LotStage::checkpointed);
    return steps_ ? steps_->forget(state_.steps_done) : Status{};
  }

  void update_costs() {
    state_.steps_done = site_->trainer().steps_done();
    state_.bytes_up = base_bytes_up_ + session_->bytes_up();
    state_.bytes_down = base_bytes_down_ + session_->bytes_down();
    const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - began_;
    state_.seconds = base_seconds_ + seconds.count();
  }

  /// The adapter, its loss and the record, however the training ended. Errors: those of evaluate
  /// and of writing the adapter.
  Status end(const Status& trained) {
    const bool cancelled = !trained && trained.error().code == Errc::cancelled;
    record_.status = cancelled ? federation::RunStatus::interrupted : federation::RunStatus::failed;
    if (!trained) entry().failure = trained.error().detail;
    // What led to infinity is not applied again.
    const bool diverged = !trained && trained.error().code == Errc::not_finite;
    if (diverged && steps_) HIPPOCRYPT_TRY_VOID(steps_->forget(state_.steps_done));
    Status outcome;
    const bool no_budget = !trained && trained.error().code == Errc::budget_exhausted;
    if (trained || (no_budget && site_->trainer().steps_done() > 0)) outcome = finish();
    update_costs();
    record_.rounds =
        static_cast<std::uint32_t>(state_.steps_done / options_.config.run.steps_per_round);
    record_.seconds = state_.seconds;
    record_.bytes_up = state_.bytes_up;
    record_.bytes_down = state_.bytes_down;
    const auto status = site_->engine().status(options_.config.run.steps_per_round);
    entry().epsilon = status.spent.epsilon;
    entry().delta_overflow = status.delta_total - status.delta;
    entry().steps = state_.steps_done;
    if (trained && outcome) record_.status = federation::RunStatus::finished;
    events_.end(record_);
    return outcome;
  }

  Status finish() {
    HIPPOCRYPT_TRY(entry().loss_after, heldout_loss(federation::WorkKind::loss_after));
    events_.tell(events::Evaluation{site_->trainer().steps_done(), entry().loss_after});
    const auto folder = folder_ / "adapter";
    HIPPOCRYPT_TRY(auto statement, federation::read_start_statement(folder_));
    if (options_.config.privacy.is_public) {
      statement.public_runs.push_back(record_.run);
    } else {
      statement.runs.push_back(federation::run_in_ledgers(options_.config, record_, folder_));
      std::erase_if(statement.runs.back().hospitals,
                    [this](const auto& other) { return other.name != entry().name; });
    }
    HIPPOCRYPT_TRY_VOID(federation::write_adapter(
        options_.config, site_->trainer().adapter_of(state_.values), statement, folder));
    record_.adapter = folder.string();
    return {};
  }

  Error explained(const Error& error) const {
    std::string detail = error.detail;
    const std::string where = fmt::format(" after step {} of {}", state_.steps_done, total_steps());
    if (error.code == Errc::cancelled) {
      detail += where + "; a checkpoint is kept; continue with: " + options_.resume_command + " " +
                folder_.string();
    } else if (error.code == Errc::budget_exhausted) {
      detail = "stopped" + where + ": " + detail;
      if (!record_.adapter.empty()) detail += "; the adapter so far is in " + record_.adapter;
    }
    return Error{error.code, std::move(detail)};
  }

  const TrainOptions& options_;
  std::filesystem::path folder_;
  Checkpoint state_;
  federation::RunRecord record_;
  federation::CheckpointStore store_;
  TrainEvents& events_;
  std::uint64_t base_bytes_up_, base_bytes_down_;  // of the run before it was resumed
  double base_seconds_;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::unique_ptr<OracleSession> session_;
  std::unique_ptr<federation::LocalSite> site_;      // after the session that it uses
  std::unique_ptr<federation::DurableSteps> steps_;  // after the site; null without noise
};

}  // namespace

Result<actors::RunResult> train_hospital(const TrainOptions& options) {
  static const std::atomic<bool> never{false};
  TrainOptions own = options;
  if (own.stop == nullptr) own.stop = &never;
  TrainEvents events{own};
  const auto note = [&events](const std::string& line) { events.note(line); };
  const FederationConfig& config = own.config;
  HIPPOCRYPT_TRY(auto bundle,
                 federation::open_model_for(config.encryption, config.model.path.string(),
                                            {note, [&own] { return own.stop->load(); }}));
  model::Model& model = bundle.model;
  Checkpoint state;
  std::optional<FileLock> claim;
  federation::TextCodec codec = federation::text_codec(bundle);
  if (own.resume) {
    HIPPOCRYPT_TRY(claim, federation::claim_run(*own.resume));
    const federation::CheckpointStore store{*own.resume / "checkpoints", 1};
    HIPPOCRYPT_TRY(state, store.load_latest());
    federation::keep_text_beginning(state.settings, codec);
  }
  HIPPOCRYPT_TRY(auto plan,
                 own.notes != nullptr
                     ? federation::make_local_plan(config, own.hospital, codec, model.config,
                                                   std::move(*own.notes))
                     : federation::make_local_plan(config, own.hospital, codec, model.config));
  note_full_lots(events, plan.params);
  auto settings = train_settings(own, bundle, plan, codec);
  if (own.resume) HIPPOCRYPT_TRY_VOID(check_checkpoint(own, state, settings));
  state.settings = std::move(settings);
  HIPPOCRYPT_TRY(auto session, OracleSession::of_run(config, bundle, machine_threads()));
  if (!session->server_note().empty()) note("blind server: " + session->server_note());
  std::filesystem::path folder;
  if (own.resume) {
    folder = own.resume->has_filename() ? *own.resume : own.resume->parent_path();
  } else {
    HIPPOCRYPT_TRY(folder, federation::create_run_folder(own.runs, config.run.name));
    HIPPOCRYPT_TRY(claim, federation::claim_run(folder));
  }
  if (own.on_run_folder) HIPPOCRYPT_TRY_VOID(own.on_run_folder(folder));
  SoloRun run{own, events, std::move(folder), std::move(state)};
  HIPPOCRYPT_TRY_VOID(run.set_up(
      model.config, std::make_shared<const model::ClientWeights>(std::move(model.client)),
      std::move(plan), std::move(session)));
  return run.run();
}

}  // namespace hippocrypt::app
