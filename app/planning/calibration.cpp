#include "app/planning/calibration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cmath>
#include <ctime>
#include <limits>
#include <memory>
#include <vector>

#include "actors/in_process_model.hpp"
#include "app/planning/step_time.hpp"
#include "base/phase_timer.hpp"
#include "base/resident_memory.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/local_site.hpp"
#include "federation/client/training/heldout_loss.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/activated_run.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/plan/run_passes.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

/// Multiplications of frozen weights with which a step is surely short, and a model whose hints
/// take longer than anybody waits for a plan.
constexpr double surely_short = 5e10;
constexpr double most_frozen_values = 4e8;
constexpr std::uint64_t most_steps = 20;
constexpr double least_timed_units = 4;
constexpr std::size_t timed_feature_tokens = 4096;
/// From so many hospitals on the memory of those that wait counts, and how many show how much.
constexpr std::size_t many_sites = 20, sample_sites = 16;
/// What a simulated hospital has besides, measured with 300 and with 1,000 of them: two actors, a
/// thread with its stack, two connections to SQLite.
constexpr std::uint64_t actor_bytes = 760'000;

/// Processor time of all threads so far, user and system.
double processor_seconds() { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; }

/// Wall and processor time since it was made.
class Stopwatch {
 public:
  double seconds() const { return seconds_since(began_); }
  Timing timing() const { return {seconds(), processor_seconds() - processor_began_}; }

 private:
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  double processor_began_ = processor_seconds();
};

double frozen_values(const model::ModelConfig& config) {
  return static_cast<double>(model::parameter_counts(config).frozen);
}

/// The same with as few tiles as hold a patient.
FederationConfig with_small_steps(FederationConfig config) {
  const std::uint32_t tile = config.encryption.tile_tokens;
  config.training.accumulate = 1;
  config.encryption.train_tiles = std::min(config.encryption.train_tiles,
                                           (config.training.max_patient_tokens + tile - 1) / tile);
  return config;
}

class Bench {
 public:
  explicit Bench(const CalibrationOptions& options) : options_{options} {}

  Result<Calibration> run() {
    const Stopwatch all;
    const FederationConfig& config = options_.config;
    HIPPOCRYPT_TRY(const auto shape, model::open_config(config.model.path.string()));
    HIPPOCRYPT_TRY_VOID(check_size(shape));
    HIPPOCRYPT_TRY(auto bundle, federation::open_unhashed_model_for(config.encryption,
                                                                    config.model.path.string(), {},
                                                                    {}, opened_layers(config)));
    HIPPOCRYPT_TRY(local_, actors::InProcessModel::create(config, std::move(bundle)));
    oracle_ = federation::HospitalOracle::create(config.encryption, local_.model->oracle,
                                                 local_.server.get(), options_.threads);
    out_.base_bytes = resident_bytes();
    out_.set_up_seconds = all.seconds();
    for (const federation::Stage& stage : federation::Parts{config}.stages()) {
      out_.share = 1;
      if (stage.passes_model()) {
        HIPPOCRYPT_TRY_VOID(steps_ask_server(config, shape) ? time_padded_steps()
                                                            : time_local_steps());
      } else if (stage.steps > 0) {
        HIPPOCRYPT_TRY_VOID(time_head());
      }
    }
    HIPPOCRYPT_TRY_VOID(measure_idle(config));
    return out_;
  }

 private:
  /// Returns a site whose every step takes some units from all over the notes.
  Result<std::unique_ptr<federation::LocalSite>> make_head_site(std::size_t wanted_tokens) {
    federation::LocalPlan plan = options_.plan;
    FederationConfig config = options_.config;
    plan.params.sampling_rate = config.privacy.sampling_rate = 1;
    fixed_units_ =
        1 + wanted_tokens * plan.data.train.size() / federation::stored_tokens(plan.data.train);
    keep_one_lot(plan);
    fixed_units_ = SIZE_MAX;
    plan.data.heldout.clear();
    config.encryption.eval_tiles = 0;
    config.set_token_bound(federation::stored_tokens(plan.data.train));
    config.evaluation.only = false;
    return open_site(std::move(config), std::move(plan));
  }

  Status time_head() {
    const bool is_padded = options_.config.encryption.uses_server();
    if (!is_padded) {  // Local hospitals share the whitening that the first one computes.
      const Stopwatch whitening;
      HIPPOCRYPT_TRY(const auto first, make_head_site(0));
      HIPPOCRYPT_TRY_VOID(first->prepare(*oracle_));
      out_.set_up_seconds += whitening.seconds();
    }
    HIPPOCRYPT_TRY(const auto hospital, make_head_site(timed_feature_tokens / (is_padded ? 2 : 1)));
    HIPPOCRYPT_TRY_VOID(hospital->prepare_scale(*oracle_));
    const auto tokens = static_cast<double>(
        is_padded ? sent_feature_tokens(hospital->config(), local_.model->config)
                  : hospital->config().token_bound());
    const Stopwatch features;
    HIPPOCRYPT_TRY_VOID(hospital->prepare_states(*oracle_, {}));
    out_.token = features.timing() * (1 / tokens);
    HIPPOCRYPT_TRY_VOID(time_head_step(*hospital));
    out_.hospital_bytes = peak_resident_bytes() - std::min(peak_resident_bytes(), out_.base_bytes);
    return {};
  }

  /// Only the work on the units grows with the batch. The first step also fills the caches.
  Status time_head_step(federation::LocalSite& hospital) {
    const federation::TrainingPhases& phases = hospital.model().phases;
    model::LoraAdapter adapter = hospital.trainer().adapter_of(hospital.start_values());
    for (const auto& part : phases.parts()) part->fill_for_timing(adapter);
    std::vector<float> values = hospital.start_values();
    model::gather<float>(adapter, phases.trainable(), values);
    const federation::Stage first = phases.parts().stages().front();
    const std::uint64_t timed = first.token_count_steps + first.second_moment_steps;
    HIPPOCRYPT_TRY_VOID(take_step(hospital, timed, values));
    const std::atomic<bool> never{false};
    double work = 0;
    const Stopwatch step;
    HIPPOCRYPT_TRY_VOID(hospital.trainer().take_steps(
        {1, timed, 1}, values, never, [&work](const auto& report) { work = report.work.count(); }));
    const double batch = options_.plan.params.sampling_rate *
                         static_cast<double>(federation::stored_tokens(options_.plan.data.train));
    const double share = static_cast<double>(hospital.config().token_bound()) / batch;
    const Timing taken = step.timing();
    out_.row_step = taken * ((taken.seconds - work + work / share) / taken.seconds);
    out_.steps = 1;
    out_.share = std::min(1.0, share);
    return {};
  }

  /// A step with a blind server is padded, so its time is derived from its tiles.
  Status time_padded_steps() {
    const Stopwatch all;
    const FederationConfig& config = options_.config;
    const FederationConfig small = with_small_steps(config);
    const double share =
        static_cast<double>(step_tokens(small)) / static_cast<double>(step_tokens(config));
    const double products =
        2 * frozen_values(local_.model->config) * static_cast<double>(step_tokens(config));
    if (share < 1 && products >= surely_short) {
      HIPPOCRYPT_TRY_VOID(measure(small));
      if (out_.model_step.seconds / share >= options_.seconds - all.seconds()) {
        out_.share = share;
        out_.model_step = out_.model_step * (1 / share);
        out_.hospital_bytes =
            static_cast<std::uint64_t>(static_cast<double>(out_.hospital_bytes) / share);
        return {};
      }
    }
    return measure(config);
  }

  /// A local step takes as long as its batch has tokens, which varies from step to step. So fixed
  /// batches are timed, of one unit and of as many as there is time for, and the time of the
  /// expected batch is derived from both.
  Status time_local_steps() {
    HIPPOCRYPT_TRY(const TimedStep small, time_one_unit());
    const double affordable = options_.seconds / small.seconds;
    fixed_units_ = static_cast<std::size_t>(std::clamp(affordable, least_timed_units, 1e9));
    HIPPOCRYPT_TRY_VOID(measure(options_.config));
    const TimedStep large{timed_tokens_, out_.model_step.seconds};
    out_.model_step =
        out_.model_step * (step_seconds_for(options_.batch_tokens, small, large) / large.seconds);
    out_.share = std::min(1.0, large.tokens / options_.batch_tokens);
    return {};
  }

  /// Returns the second of two steps, because the first one also fills the caches.
  Result<TimedStep> time_one_unit() {
    fixed_units_ = 1;
    HIPPOCRYPT_TRY(const auto hospital, make_site(options_.config, 1));
    HIPPOCRYPT_TRY_VOID(hospital->prepare(*oracle_));
    std::vector<float> values = hospital->start_values();
    HIPPOCRYPT_TRY_VOID(take_step(*hospital, 0, values));
    const Stopwatch watch;
    HIPPOCRYPT_TRY(const std::size_t tokens, take_step(*hospital, 1, values));
    return TimedStep{static_cast<double>(tokens), watch.seconds()};
  }

  /// Returns the tokens of the step's batch.
  static Result<std::size_t> take_step(federation::LocalSite& hospital, std::uint64_t step,
                                       std::vector<float>& values) {
    const std::atomic<bool> never{false};
    std::size_t tokens = 0;
    HIPPOCRYPT_TRY_VOID(hospital.trainer().take_steps(
        {1, step, 1}, values, never, [&tokens](const auto& report) { tokens = report.tokens; }));
    return tokens;
  }

  Status check_size(const model::ModelConfig& config) const {
    if (options_.config.encryption.engine.is_external()) return {};
    if (frozen_values(config) <= most_frozen_values) return {};
    return Error{Errc::limit_exceeded,
                 "the model is too large to set up for a calibration; run one round, or use the "
                 "figures of a small model, instead"};
  }

  /// Steps, as many as there is time for, and an evaluation.
  Status measure(const FederationConfig& config) {
    const Stopwatch set_up;
    HIPPOCRYPT_TRY(const auto hospital, make_site(config));
    HIPPOCRYPT_TRY_VOID(hospital->prepare_scale(*oracle_));
    out_.site_seconds = set_up.seconds();
    const Stopwatch preparation;
    HIPPOCRYPT_TRY_VOID(hospital->prepare_states(*oracle_, {}));
    out_.site_seconds += preparation.seconds() / prepared_share_;
    HIPPOCRYPT_TRY_VOID(take_steps(config, *hospital));
    HIPPOCRYPT_TRY_VOID(evaluate(config, *hospital));
    out_.hospital_bytes = peak_resident_bytes() - std::min(peak_resident_bytes(), out_.base_bytes);
    return {};
  }

  Result<std::unique_ptr<federation::LocalSite>> make_site(const FederationConfig& config,
                                                           std::size_t most_heldout = SIZE_MAX) {
    federation::LocalPlan plan = options_.plan;
    plan.data.heldout.resize(std::min(most_heldout, plan.data.heldout.size()));
    FederationConfig apart = config;
    // Its first step then passes the model.
    if (federation::Parts{config}.model_stage()) apart.head.rounds = 0;
    apart.training.hidden_states = federation::StateKeeping::recompute;
    if (skipped_blocks(options_.config, local_.model->config) > 0 || caches_inputs(config)) {
      keep_states_of_one_lot(apart, plan);
    } else if (fixed_units_ != SIZE_MAX) {
      keep_one_lot(plan);
    }
    return open_site(std::move(apart), std::move(plan));
  }

  Result<std::unique_ptr<federation::LocalSite>> open_site(FederationConfig apart,
                                                           federation::LocalPlan plan) {
    plan.params.budget = plan.params.collusion_budget = std::numeric_limits<double>::infinity();
    plan.params.overflow_probability = 1;  // nothing is claimed
    apart.privacy.ledger = federation::LedgerPlace::run;
    federation::LocalSiteOptions site;
    site.config = std::make_shared<const FederationConfig>(std::move(apart));
    site.index = options_.hospital;
    site.ledger = options_.scratch / fmt::format("site-{}", ++sites_) / "ledger.sqlite";
    site.run = "plan";
    site.threads = options_.threads;
    site.computes_all_inputs = true;
    return federation::LocalSite::create(std::move(site), local_.model->config,
                                         local_.model->weights, std::move(plan), oracle_->get());
  }

  /// Lets every step take the same units: a batch of the expected size, or fixed_units_ if that is
  /// less, from all over the notes.
  void keep_one_lot(federation::LocalPlan& plan) const {
    auto& units = plan.data.train;
    const double expected = plan.params.sampling_rate * static_cast<double>(units.size());
    const std::size_t count = std::min(fixed_units_, static_cast<std::size_t>(std::ceil(expected)));
    for (std::size_t i = 1; i < count; ++i) std::swap(units[i], units[i * units.size() / count]);
    units.resize(count);
    plan.params.sampling_rate = 1;
  }

  /// The hidden states of all notes would take too long, so every step gets the same patients.
  void keep_states_of_one_lot(FederationConfig& config, federation::LocalPlan& plan) {
    const auto tokens_of = [&plan](const FederationConfig& of) {
      if (of.encryption.uses_server()) return static_cast<double>(sent_state_tokens(of));
      return static_cast<double>(plan.data.training_tokens() +
                                 federation::predicted_tokens(plan.data.heldout));
    };
    const double all = tokens_of(options_.config);
    keep_one_lot(plan);
    config.privacy.patients = plan.data.train.size();
    config.training.max_hospital_tokens = federation::stored_tokens(plan.data.train);
    config.training.hidden_states = federation::StateKeeping::keep;
    prepared_share_ = tokens_of(config) / all;
  }

  /// Where many hospitals are in one process, most of them wait.
  Status measure_idle(const FederationConfig& config) {
    if (config.hospitals.size() < many_sites) return {};
    fixed_units_ = SIZE_MAX;  // A hospital that waits holds all of its notes.
    std::vector<std::unique_ptr<federation::LocalSite>> idle;
    const std::uint64_t before = resident_bytes();
    for (std::size_t i = 0; i < sample_sites; ++i) {
      HIPPOCRYPT_TRY(idle.emplace_back(), make_site(config));
    }
    const std::uint64_t after = std::max(before, resident_bytes());
    out_.idle_bytes = (after - before) / sample_sites + actor_bytes;
    return {};
  }

  Status take_steps(const FederationConfig& config, federation::LocalSite& hospital) {
    oracle_->set_capacity(federation::step_room(config.training, config.encryption).pass_tokens);
    std::vector<float> values = hospital.start_values();
    const Stopwatch all;
    std::size_t all_tokens = 0;
    out_.steps = 0;
    do {
      HIPPOCRYPT_TRY(const std::size_t tokens, take_step(hospital, out_.steps, values));
      all_tokens += tokens;
      ++out_.steps;
    } while (out_.steps < most_steps &&
             all.seconds() * (1 + 1 / static_cast<double>(out_.steps)) < options_.seconds / 3);
    timed_tokens_ =
        std::max(1.0, static_cast<double>(all_tokens) / static_cast<double>(out_.steps));
    out_.model_step = all.timing() * (1 / static_cast<double>(out_.steps));
    return {};
  }

  Status evaluate(const FederationConfig& config, federation::LocalSite& hospital) {
    oracle_->set_capacity(federation::eval_capacity(config.encryption));
    const Stopwatch watch;
    HIPPOCRYPT_TRY_VOID(
        heldout_loss_of(hospital, hospital.start_values(), federation::WorkKind::loss_before, {}));
    out_.evaluation = watch.timing();
    return {};
  }

  const CalibrationOptions& options_;
  Calibration out_;
  actors::InProcessModel local_;
  std::unique_ptr<federation::HospitalOracle> oracle_;
  double prepared_share_ = 1;           ///< of the hidden states
  double timed_tokens_ = 0;             ///< of a step that was timed, on average
  std::size_t fixed_units_ = SIZE_MAX;  ///< the most of a batch; SIZE_MAX: sampled as in a run
  int sites_ = 0;
};

}  // namespace

Result<Calibration> calibrate(const CalibrationOptions& options) { return Bench{options}.run(); }

}  // namespace hippocrypt::app
