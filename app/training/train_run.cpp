#include "app/training/train_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <memory>

#include "actors/hospital_events.hpp"
#include "actors/run_observer.hpp"
#include "app/training/internal_run.hpp"
#include "app/training/logged_steps.hpp"
#include "app/training/train_backend.hpp"
#include "app/training/train_checkpoints.hpp"
#include "app/training/train_evaluation.hpp"
#include "base/phase_timer.hpp"
#include "base/shell_word.hpp"
#include "federation/client/backend/caught_server.hpp"
#include "federation/client/state/best_model.hpp"
#include "federation/client/state/durable_steps.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/client/state/run_leftovers.hpp"
#include "federation/common/parts/parts.hpp"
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
    describe_notes();
    site_.engine().watch(options_.on_stage);
    if (const Status prepared = prepare(); !prepared) return ended_before_steps(prepared.error());
    entry().loss_before = state_.loss_before;
    if (hospital_.evaluator() != nullptr) {
      evaluation_ =
          std::make_unique<TrainEvaluation>(hospital_, evaluation_state_file(folder_), note_);
      HIPPOCRYPT_TRY_VOID(evaluation_->restore());
    }
    HIPPOCRYPT_TRY(best_, federation::BestModel::open(config_, folder_, state_.values.size()));
    return is_private(config_.privacy) ? open_journal() : Status{};
  }

  Result<actors::RunResult> run() {
    HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
    begin();
    const Status trained = train();
    if (const auto wraps = wrap_warning(hospital_.oracle())) note_(*wraps);
    if (const Status ended = end(trained); !ended) return explained(ended.error());
    hospital_.end_run();
    federation::delete_leftovers(folder_);
    HIPPOCRYPT_TRY_VOID(observer_->status());
    return actors::RunResult{folder_, record_, {{site_.name(), actors::heldout_size(hospital_)}}};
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

  void describe_notes() {
    const federation::DataReport& report = site_.data_report();
    for (const auto& sentence : report.reading) {
      const bool is_highlight = std::ranges::contains(report.highlights, sentence);
      tell(events::Note{{}, 0, sentence, "notes_read", is_highlight});
    }
    std::ranges::for_each(actors::opening_notices(hospital_), note_);
  }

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

  /// Stored rows and a remote server's hints can take minutes, and are kept for a resumed run.
  bool resumes_before_steps() const {
    return federation::Parts{config_}.stored_rows() || options_.server_site;
  }

  Status prepare() {
    if (!options_.resume) {
      state_.values = site_.start_values();
      state_.loss_before = events::unknown;
      if (resumes_before_steps()) {
        HIPPOCRYPT_TRY_VOID(federation::save_run_record(folder_, record_));
        HIPPOCRYPT_TRY_VOID(keep());
      }
    }
    HIPPOCRYPT_TRY_VOID(hospital_.prepare({note_, [this] { return options_.stop->load(); }}));
    if (options_.resume) HIPPOCRYPT_TRY_VOID(restore());
    if (state_.steps_done == 0 && std::isnan(state_.loss_before)) {
      state_.values = site_.start_values();
      HIPPOCRYPT_TRY(state_.loss_before, heldout_loss(federation::WorkKind::loss_before));
    }
    return {};
  }

  /// A new run records how it has ended. The earlier record of a resumed one has its steps.
  Error ended_before_steps(const Error& cause) {
    const bool can_resume = resumes_before_steps() && is_pause(cause);
    record_.status =
        can_resume ? federation::RunStatus::interrupted : federation::RunStatus::failed;
    if (!can_resume) entry().failure = cause.detail;
    const Status saved = options_.resume ? Status{} : federation::save_run_record(folder_, record_);
    if (!saved) return saved.error();
    return can_resume ? explained(cause) : cause;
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
    HIPPOCRYPT_TRY(steps_, federation::DurableSteps::open_alone(site_, folder_ / "checkpoints",
                                                                state_.settings, options_.on_stage,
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
    record_.rounds = rounds_in(site_.trainer().steps_done());
    observer_ = std::make_unique<actors::RunObserver>(folder_, record_, options_.on_event);
    round_.time = logged_.began = std::chrono::steady_clock::now();
    auto start = federation::metrics::run_start(config_, record_, options_.is_capped);
    // Nobody else takes part.
    std::erase_if(start.settings, [](const auto& setting) {
      const std::string section = setting.first.substr(0, setting.first.find('.'));
      return section == "rounds" || section == "secagg" || section == "aggregation";
    });
    tell(start);
    if (!options_.resume) tell(events::Evaluation{0, state_.loss_before});
    for (const auto& summary : actors::missing_rounds(folder_, record_)) observer_->hear(summary);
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
    double& loss = round_.heldout_loss = state_.loss_before;
    if (round == 1) return true;
    HIPPOCRYPT_TRY(loss, heldout_loss(federation::WorkKind::training, round));
    tell(events::Evaluation{site_.trainer().steps_done(), loss});
    if (!best_) return true;
    HIPPOCRYPT_TRY_VOID(best_->take({site_.name(), round - 1, loss, state_.values}, 1));
    return !best_->has_enough();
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
    const auto began = std::exchange(round_, {hospital_.traffic()});
    const auto part = actors::part_in_round(hospital_, number, began);
    tell(part);
    observer_->hear(actors::round_alone(record_, number, part.seconds));
    std::ranges::for_each(hospital_.take_warnings(), note_);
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

  /// Keeps the adapter and the record, however the training has ended. Returns its error, or else
  /// that of measuring and writing the result.
  Status end(const Status& trained) {
    const auto has_code = [&trained](Errc code) {
      return !trained && trained.error().code == code;
    };
    Status kept;
    // What led to infinity is not applied again.
    if (has_code(Errc::not_finite) && steps_) kept = steps_->forget(state_.steps_done);
    if (trained || (has_code(Errc::budget_exhausted) && site_.trainer().steps_done() > 0))
      kept = keep_result();
    update_costs();
    federation::Report report = hospital_.leave();
    report.loss_before = state_.loss_before;
    report.loss_after = entry().loss_after;
    report.bytes_up = state_.bytes_up;
    report.bytes_down = state_.bytes_down;
    if (!trained) report.failure = trained.error().detail;
    observer_->hear(report);
    record_.seconds = state_.seconds;
    const auto pauses = [this](const Status& status) {
      return !status && is_pause(status.error());
    };
    return observer_->end(trained ? kept : trained, pauses(trained) || pauses(kept));
  }

  Status measure_result() {
    if (config_.privacy.keeps_start) shrink_to_start(config_, site_, state_.values);
    HIPPOCRYPT_TRY(entry().loss_after, heldout_loss(federation::WorkKind::loss_after));
    return {};
  }

  /// Leaves the values of the last step, or of the best round.
  Status choose_result() {
    if (evaluation_)
      HIPPOCRYPT_TRY_VOID(
          actors::keep_scores(folder_, evaluation_->tracker().choose(state_.values)));
    // A run that has stopped early may just have measured its last model, and know a better one.
    if (!best_ || !best_->choose(round_.heldout_loss, record_)) {
      HIPPOCRYPT_TRY_VOID(measure_result());
      tell(events::Evaluation{site_.trainer().steps_done(), entry().loss_after});
      if (!best_ || !best_->choose(entry().loss_after, record_)) return {};
    }
    state_.values = best_->values();
    return measure_result();
  }

  Status keep_result() {
    HIPPOCRYPT_TRY_VOID(choose_result());
    observer_->hear(federation::FinalAdapter{state_.values});
    return observer_->keep_adapter(config_, site_.model().adapter,
                                   federation::run_in_ledgers(config_, record_, folder_));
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
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  actors::RoundBeginning round_;  // of the round under way
  LoggedSteps logged_;
  std::unique_ptr<actors::RunObserver> observer_;    // null before the RunStart
  std::unique_ptr<federation::DurableSteps> steps_;  // null without noise
  std::unique_ptr<TrainEvaluation> evaluation_;      // null without [evaluation]
  std::optional<federation::BestModel> best_;
};

/// Without noise no delta depends on batches that do not fit a step, but whoever trains should
/// know.
void note_full_lots(const TrainOptions& options, const privacy::DpSgdParams& params) {
  if (federation::is_private(params) || params.overflow_probability < 0.01) return;
  options.note(Notice::warning(
      "batch_size",
      fmt::format("with probability {:.2g} a batch has more tokens than a step can hold, so "
                  "patients or notes are dropped from it at random; raise encryption.train_tiles "
                  "or training.accumulate, or lower privacy.sampling_rate",
                  params.overflow_probability)));
}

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
