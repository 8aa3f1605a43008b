#include "app/training/train_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <memory>

#include "actors/run_observer.hpp"
#include "app/training/internal_run.hpp"
#include "app/training/logged_steps.hpp"
#include "app/training/train_backend.hpp"
#include "app/training/train_checkpoints.hpp"
#include "app/training/train_evaluation.hpp"
#include "app/training/train_notices.hpp"
#include "app/training/train_result.hpp"
#include "base/phase_timer.hpp"
#include "base/shell_word.hpp"
#include "federation/client/backend/caught_server.hpp"
#include "federation/client/state/best_model.hpp"
#include "federation/client/state/durable_steps.hpp"
#include "federation/client/state/run_leftovers.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/report/attendance.hpp"
#include "federation/report/run_start.hpp"

namespace hippocrypt::app {
namespace {

/// Keeps the checkpoints, events and record of a hospital that trains by itself.
class SoloRun {
 public:
  SoloRun(const TrainOptions& options, federation::Hospital& hospital, std::filesystem::path folder,
          federation::Checkpoint state)
      : options_{options},
        hospital_{hospital},
        folder_{std::move(folder)},
        state_{std::move(state)} {}

  Status set_up() {
    HIPPOCRYPT_TRY(record_.dp_forward, forward_record(config_, site_.model_config()->hidden));
    note_training_data(options_, site_);
    site_.engine().watch(options_.on_stage);
    HIPPOCRYPT_TRY_VOID(prepare());
    if (options_.resume) HIPPOCRYPT_TRY_VOID(restore());
    if (!options_.resume || (state_.steps_done == 0 && std::isnan(state_.loss_before)))
      HIPPOCRYPT_TRY_VOID(measure_start());
    entry().loss_before = state_.loss_before;
    if (hospital_.evaluator() != nullptr) {
      evaluation_ =
          std::make_unique<TrainEvaluation>(hospital_, evaluation_state_file(folder_), note_);
      HIPPOCRYPT_TRY_VOID(evaluation_->restore());
    }
    if (config_.keeps_best()) {
      HIPPOCRYPT_TRY(best_, federation::BestModel::open(config_, folder_, state_.values.size()));
    }
    return is_private(config_.privacy) ? open_journal() : Status{};
  }

  Result<actors::RunResult> run() {
    HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
    begin();
    const Status trained = train();
    if (const auto wraps = wrap_warning(hospital_.oracle())) note_(*wraps);
    const Status ended = end(trained);
    HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
    if (!trained) return explained(trained.error());
    if (!ended) return explained(ended.error());
    hospital_.end_run();
    federation::delete_leftovers(folder_);
    HIPPOCRYPT_TRY_VOID(observer_->status());
    const actors::HeldoutSize size{
        entry().name, site_.heldout().size(), federation::predicted_tokens(site_.heldout()),
        hospital_.patient_losses(), site_.data_report().heldout_notes_unused};
    return actors::RunResult{folder_, record_, {{size.hospital, size}}};
  }

 private:
  federation::HospitalRecord& entry() { return record_.hospitals.front(); }
  std::uint64_t total_steps() const {
    return std::uint64_t{config_.run.rounds} * config_.run.steps_per_round;
  }
  std::uint32_t rounds_in(std::uint64_t steps) const {
    return static_cast<std::uint32_t>(steps / config_.run.steps_per_round);
  }
  void tell(const Event& event) { observer_ ? observer_->take(event) : options_.on_event(event); }

  Result<double> heldout_loss(federation::WorkKind kind, std::uint32_t round = 0) {
    auto loss = hospital_.loss_of(state_.values, kind, round);
    std::ranges::for_each(hospital_.take_warnings(), note_);
    return loss;
  }

  /// Returns whether the run has only been paused: by the user, or by a remote server that is away
  /// or refuses.
  bool is_pause(const Error& error) const {
    if (error.code == Errc::cancelled) return true;
    return options_.server_site &&
           (error.code == Errc::unavailable || error.code == Errc::deadline ||
            error.code == Errc::limit_exceeded || error.code == Errc::mismatch);
  }

  bool resumes_before_steps() const { return config_.uses_features() || options_.server_site; }
  bool is_early_pause(const Error& error) const {
    return resumes_before_steps() && is_pause(error);
  }

  /// This can take minutes, so a new run that ends here says how it ended.
  Status prepare() {
    if (resumes_before_steps() && !options_.resume) {
      // A checkpoint lets the run resume with what it has computed so far.
      state_.values = site_.start_values();
      state_.loss_before = events::unknown;
      HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
      HIPPOCRYPT_TRY_VOID(keep());
    }
    Status prepared = hospital_.prepare({note_, [this] { return options_.stop->load(); }});
    if (!prepared && is_early_pause(prepared.error())) return paused(prepared.error());
    if (prepared || options_.resume) return prepared;
    record_.status = federation::RunStatus::failed;
    entry().failure = prepared.error().detail;
    HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
    return prepared;
  }

  /// Records a pause before the first step of this process.
  Error paused(const Error& cause) {
    if (options_.resume) return explained(cause);  // The earlier record has the steps.
    record_.status = federation::RunStatus::interrupted;
    const Status saved = federation::save_run_record(folder_, record_);
    return saved ? explained(cause) : saved.error();
  }

  Status measure_start() {
    state_.values = site_.start_values();
    const Result<double> loss = heldout_loss(federation::WorkKind::loss_before);
    if (!loss) return is_early_pause(loss.error()) ? paused(loss.error()) : loss.error();
    state_.loss_before = *loss;
    return {};
  }

  Status restore() {
    if (state_.values.size() != site_.start_values().size()) {
      return Error{Errc::mismatch, "the checkpoint's adapter has a different size"};
    }
    HIPPOCRYPT_TRY_VOID(site_.trainer().restore(std::move(state_.optimizer), state_.steps_done));
    site_.engine().restore_clip(state_.clip);
    note_(Notice::info(
        "resumed", fmt::format("continues after step {} of {}", state_.steps_done, total_steps())));
    return {};
  }

  /// Applies what an earlier process had released after its last checkpoint, and keeps it; a new
  /// run keeps its start, so that its first steps can be applied again, too.
  Status open_journal() {
    Sha256 settings;
    for (const auto& [key, value] : state_.settings) settings.add_field(key).add_field(value);
    HIPPOCRYPT_TRY(steps_, federation::DurableSteps::open(
                               site_,
                               {folder_ / "checkpoints" / "steps.journal", settings.finish(),
                                site_.trainer().steps_done(), total_steps(), options_.on_stage},
                               state_.values));
    const std::uint64_t replayed = steps_->taken_again();
    if (options_.resume && replayed == 0) return {};
    if (replayed > 0) {
      note_(Notice::info(
          "resumed",
          fmt::format("{} step{} after it {} in the journal: applied again, not charged again",
                      replayed, replayed == 1 ? "" : "s", replayed == 1 ? "was" : "were")));
    }
    return keep();
  }

  void reach(privacy::LotStage stage) const {
    if (options_.on_stage) options_.on_stage(stage);
  }

  void begin() {
    observer_ = std::make_unique<actors::RunObserver>(folder_, record_, options_.on_event);
    round_began_ = logged_.began = std::chrono::steady_clock::now();
    auto start = federation::metrics::run_start(
        config_, rounds_in(site_.trainer().steps_done()) + 1, options_.is_capped);
    start.budgets = {{entry().name, entry().budget}};
    // Nobody else takes part.
    std::erase_if(start.settings, [](const auto& setting) {
      const std::string section = setting.first.substr(0, setting.first.find('.'));
      return section == "rounds" || section == "secagg" || section == "aggregation";
    });
    tell(start);
    if (!options_.resume) tell(events::Evaluation{0, state_.loss_before});
    // A process can be killed after it has kept a round's last step, and before it has reported it.
    const std::uint32_t kept = rounds_in(site_.trainer().steps_done());
    if (kept == 0) return;
    const auto written = federation::metrics::read_metrics(folder_ / "metrics.jsonl");
    if (written && !attendance_in(*written).of(entry().name).counted.contains(kept))
      close_round(kept, 0);
  }

  Status train() {
    HIPPOCRYPT_TRY_VOID(hospital_.train_alone(
        state_.values, [this](const auto& report) { on_step(report); }, [this] { return keep(); },
        [this](std::uint32_t round) { return before_round(round); }));
    if (evaluation_) HIPPOCRYPT_TRY_VOID(evaluation_->finish(state_.values, *options_.stop));
    return hospital_.pay_for_plan();
  }

  /// Only public settings decide when it evaluates, and a blind server gets one padded batch.
  Result<bool> before_round(std::uint32_t round) {
    if (evaluation_) {
      HIPPOCRYPT_TRY(const bool continues,
                     evaluation_->end_round(round - 1, state_.values, *options_.stop));
      if (!continues) return false;
    }
    if (!config_.simulation.evaluates_before(round)) return true;
    round_loss_ = state_.loss_before;
    if (round == 1) return true;
    HIPPOCRYPT_TRY(round_loss_, heldout_loss(federation::WorkKind::training, round));
    tell(events::Evaluation{site_.trainer().steps_done(), round_loss_});
    return best_ ? best_->consider(round - 1, {{entry().name, round_loss_}}, state_.values) : true;
  }

  void on_step(const federation::StepReport& report) {
    reach(privacy::LotStage::applied);
    const std::uint32_t round = rounds_in(report.step - 1) + 1, steps = config_.run.steps_per_round;
    const auto step = static_cast<std::uint32_t>((report.step - 1) % steps + 1);
    tell(events::Step{entry().name, round, step, report.loss});
    logged_.add(report);
    if (step == steps) end_round(round);
    if (report.step % config_.training.log_every == 0 || report.step == total_steps())
      tell(logged_.take(site_.engine()));
  }

  void end_round(std::uint32_t number) {
    auto part = hospital_.round_event(number, std::exchange(round_traffic_, hospital_.traffic()));
    part.status = "contributed";
    part.seconds = seconds_since(std::exchange(round_began_, std::chrono::steady_clock::now()));
    part.heldout_loss = std::exchange(round_loss_, events::unknown);
    tell(part);
    close_round(number, part.seconds);
    std::ranges::for_each(hospital_.take_warnings(), note_);
  }

  void close_round(std::uint32_t number, double seconds) {
    events::Round round;
    round.round = number;
    round.outcome = "closed";
    round.contributed = {entry().name};
    round.seconds = seconds;
    tell(round);
  }

  Status keep() {
    update_costs();
    state_.optimizer = site_.trainer().optimizer_state();
    state_.clip = site_.engine().clip();
    HIPPOCRYPT_TRY_VOID(store_.save(state_));
    reach(privacy::LotStage::checkpointed);
    return steps_ ? steps_->forget(state_.steps_done) : Status{};
  }

  void update_costs() {
    state_.steps_done = site_.trainer().steps_done();
    state_.bytes_up = earlier_traffic_.up + hospital_.traffic().up;
    state_.bytes_down = earlier_traffic_.down + hospital_.traffic().down;
    state_.seconds = earlier_seconds_ + seconds_since(began_);
  }

  /// The adapter, its loss and the record, however the training ended. Errors: those of evaluate
  /// and of writing the adapter.
  Status end(const Status& trained) {
    const bool is_paused = !trained && is_pause(trained.error());
    record_.status = is_paused ? federation::RunStatus::interrupted : federation::RunStatus::failed;
    if (!trained) entry().failure = trained.error().detail;
    // What led to infinity is not applied again.
    const bool diverged = !trained && trained.error().code == Errc::not_finite;
    if (diverged && steps_) HIPPOCRYPT_TRY_VOID(steps_->forget(state_.steps_done));
    Status outcome;
    const bool no_budget = !trained && trained.error().code == Errc::budget_exhausted;
    if (trained || (no_budget && site_.trainer().steps_done() > 0)) outcome = finish();
    update_costs();
    record_.rounds = rounds_in(state_.steps_done);
    record_.seconds = state_.seconds;
    record_.bytes_up = state_.bytes_up;
    record_.bytes_down = state_.bytes_down;
    const auto status = site_.engine().status(config_.run.steps_per_round);
    entry().epsilon = status.spent.epsilon;
    entry().collusion = status.collusion;
    entry().delta_overflow = status.delta_total - status.delta;
    entry().steps = state_.steps_done;
    if (trained && outcome) record_.status = federation::RunStatus::finished;
    if (!outcome && is_pause(outcome.error())) record_.status = federation::RunStatus::interrupted;
    tell(actors::run_end(record_, trained));
    return outcome;
  }

  Status measure_result() {
    if (config_.privacy.keeps_start) shrink_to_start(config_, site_, state_.values);
    HIPPOCRYPT_TRY(entry().loss_after, heldout_loss(federation::WorkKind::loss_after));
    return {};
  }

  /// Leaves the values of the last step, or of the best round.
  Status choose_result() {
    if (evaluation_) HIPPOCRYPT_TRY_VOID(evaluation_->choose(state_.values, folder_ / "adapter"));
    // A run that has stopped early has just measured its last model, and knows a better one.
    const bool has_stopped = best_ && best_->beats(round_loss_);
    if (!has_stopped) {
      HIPPOCRYPT_TRY_VOID(measure_result());
      tell(events::Evaluation{site_.trainer().steps_done(), entry().loss_after});
      if (!best_ || !best_->beats(entry().loss_after)) return {};
    }
    state_.values = best_->values();
    record_.kept_round = best_->round();
    return measure_result();
  }

  Status finish() {
    HIPPOCRYPT_TRY_VOID(choose_result());
    return write_trained_adapter(config_, site_.trainer().adapter_of(state_.values), folder_,
                                 record_);
  }

  Error explained(const Error& error) const {
    std::string detail = error.detail;
    const std::string where = fmt::format(" after step {} of {}", state_.steps_done, total_steps());
    if (is_pause(error)) {
      detail += (error.code == Errc::cancelled ? "" : "; the run stopped") + where +
                "; a checkpoint is kept; continue with: " + options_.resume_command + " " +
                shell_word(folder_.string());
    } else if (error.code == Errc::budget_exhausted) {
      detail = "stopped" + where + ": " + detail;
      if (!record_.adapter.empty()) detail += "; the adapter so far is in " + record_.adapter;
    }
    return error.with_detail(std::move(detail));
  }

  const TrainOptions& options_;
  federation::Hospital& hospital_;
  std::filesystem::path folder_;
  federation::Checkpoint state_;
  const federation::FederationConfig& config_ = options_.config;
  federation::LocalSite& site_ = hospital_.site();
  federation::RunRecord record_ = start_record(config_, {&site_.hospital(), 1}, folder_);
  federation::CheckpointStore store_{folder_ / "checkpoints", config_.training.checkpoints_kept};
  OnNotice note_ = [this](const Notice& notice) { tell(federation::metrics::event_of(notice)); };
  // These two are of the run before it was resumed.
  federation::DurableRounds::Traffic earlier_traffic_{state_.bytes_up, state_.bytes_down};
  double earlier_seconds_ = state_.seconds;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now(), round_began_;
  federation::DurableRounds::Traffic round_traffic_;  // when the round began
  double round_loss_ = events::unknown;               // held-out, when the round began
  LoggedSteps logged_;
  std::unique_ptr<actors::RunObserver> observer_;    // null before the RunStart
  std::unique_ptr<federation::DurableSteps> steps_;  // null without noise
  std::unique_ptr<TrainEvaluation> evaluation_;      // null without [evaluation]
  std::optional<federation::BestModel> best_;
};

}  // namespace

Result<actors::RunResult> train_hospital(const TrainOptions& options) {
  const federation::FederationConfig& config = options.config;
  const federation::Watcher watcher{[&](const Notice& notice) { options.note(notice); },
                                    [&] { return options.stop->load(); }};
  HIPPOCRYPT_TRY(auto bundle, open_training_model(options, watcher));
  std::filesystem::path folder;
  std::optional<FileLock> claim;
  if (options.resume) {
    folder = options.resume->has_filename() ? *options.resume : options.resume->parent_path();
    HIPPOCRYPT_TRY(claim, federation::claim_run(folder));
  }
  HIPPOCRYPT_TRY(auto start, training_start(options, bundle));
  note_full_lots(options, start.plan.params);
  HIPPOCRYPT_TRY(auto backend, connect_training_backend(options, std::move(bundle), watcher));
  if (!options.resume) {
    HIPPOCRYPT_TRY(folder, federation::create_run_folder(options.runs, config.run.name));
    HIPPOCRYPT_TRY(claim, federation::claim_run(folder));
  }
  if (options.on_run_folder) HIPPOCRYPT_TRY_VOID(options.on_run_folder(folder));
  federation::HospitalOptions own = solo_options(options, folder);
  own.model = std::move(backend.model);
  HIPPOCRYPT_TRY(
      const auto hospital,
      federation::Hospital::create(std::move(own), std::move(start.plan), backend.server.get()));
  SoloRun run{options, *hospital, std::move(folder), std::move(start.state)};
  const Status ready = run.set_up();
  auto result = ready ? run.run() : ready.error();
  if (const Status verdict = hospital->oracle().verdict(); !verdict && options.server_site) {
    const Status kept =
        federation::remember_caught_server(options.server_site->hospital.folder, verdict.error());
    if (!kept) options.note(Notice::warning("not_saved", kept.error().detail));
  }
  return result;
}

}  // namespace hippocrypt::app
