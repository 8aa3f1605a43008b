#pragma once
// One hospital's DP-SGD. Each step is charged, samples a Poisson batch, has a GradientSource sum
// its clipped gradients, adds noise, and is journalled before the optimizer moves the adapter.

#include <atomic>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "federation/client/state/step_allowance.hpp"
#include "federation/client/training/drift_correction.hpp"
#include "federation/client/training/gradient_source.hpp"
#include "federation/client/training/incoming_adapter.hpp"
#include "federation/client/training/work_report.hpp"
#include "federation/optimizer/adapter_optimizer.hpp"

namespace hippocrypt::federation {

/// What one step did. Private: it stays at the hospital.
struct StepReport {
  std::uint64_t step = 0;  ///< within its stretch, from 1
  double loss = 0;         ///< mean of the lot's units whose loss is finite; NaN without any
  double learning_rate = 0;
  std::size_t tokens = 0;      ///< of the lot, without dummies
  std::uint64_t rejected = 0;  ///< units whose gradient was not finite: they added nothing
  std::uint64_t clipped = 0;   ///< units whose gradient was scaled down
  double clip = 0;             ///< the norm to which they were
  Seconds work{};              ///< the time of its micro-batches, without any wait
  bool used_features = false;  ///< It read stored features instead of running the model.
};
using StepCallback = std::function<void(const StepReport& report)>;

/// Steps that are taken together: the budget is looked at for all of them before the first.
struct Stretch {
  std::uint64_t round = 0;       ///< stamped into the ledger
  std::uint64_t first_step = 0;  ///< where they start in the whole training, from 0
  std::uint64_t count = 0;
};

/// Not thread-safe: one worker thread owns it. The optimizer's state stays from round to round.
class LocalTrainer {
 public:
  /// Gets a step (from 0, of the whole training) before its batch is sampled, for randomness that
  /// depends on the step.
  using BeforeBatch = std::function<void(std::uint64_t step)>;
  /// `optimizer` works on the adapter of `local`. The references must outlive the trainer.
  LocalTrainer(LocalModel& local, AdapterOptimizer optimizer, std::vector<DataUnit> units,
               privacy::PrivacyEngine& engine, BeforeBatch before_batch = {});

  /// Looks whether the budget allows the whole stretch, then moves `values` step by step, each paid
  /// for before its lot is drawn. After an error `values` and the optimizer are as the last whole
  /// step left them, and steps_done() counts it. Errors: budget_exhausted (before the first step,
  /// unless another process spent meanwhile), cancelled, not_finite (training diverged), those of
  /// the oracle and ledger.
  Status take_steps(const Stretch& stretch, std::vector<float>& values,
                    const std::atomic<bool>& stop, const StepCallback& on_step);

  /// Takes the first steps of a round again with updates that were kept, by replay(), and says how
  /// many.
  using KeptSteps = std::function<Result<std::uint64_t>(std::vector<float>& values)>;

  /// A federation's round (from 1) of `steps` steps from `global`, the first of them `kept`:
  /// returns new minus old values, or none with shared noise. Errors: those of take_steps
  /// (budget_exhausted: the hospital sits this round out) and `kept`, mismatch (`global` has
  /// another length), not_finite (training diverged).
  Result<std::vector<float>> train_round(std::uint32_t round, std::uint32_t steps,
                                         const std::vector<float>& global,
                                         const std::atomic<bool>& stop, const StepCallback& on_step,
                                         const KeptSteps& kept = {});

  /// Charges the run's remaining steps without taking them, as far as the budget allows. A second
  /// call charges nothing. Errors: those of the ledger and the allowance.
  Status pay_for_rest();

  /// Returns warnings for the hospital's own eyes about the work since the last call: values that
  /// were not finite, and steps that were left out or exceeded their constant time.
  std::vector<Notice> take_warnings();

  /// Charges only the steps that `allowance` covers. The others get a zero gradient.
  void keep_to(std::optional<StepAllowance> allowance) { allowance_ = std::move(allowance); }
  /// Records that the update of this round is in its sum.
  void count_round(std::uint32_t round);
  void call_before_steps(BeforeStep hook) { before_step_ = std::move(hook); }
  /// Every later step ends with the wait of `time`, or of `stored` if it reads stored features.
  void use_constant_time(ConstantTime time, ConstantTime stored) {
    constant_time_ = time;
    stored_time_ = stored;
  }
  /// Null where steps do not wait.
  ConstantTime* constant_time() { return constant_time_ ? &*constant_time_ : nullptr; }

  const std::vector<DataUnit>& units() const { return units_; }
  const RoundValues& round_values() const { return round_values_; }

  /// Gets every step's update, with noise on it, and the clip norm after it before the adapter
  /// moves; an error ends the step there, and its lot is lost.
  using UpdateKeeper =
      std::function<Status(std::uint64_t step, std::span<const float> update, double clip)>;
  void keep_updates(UpdateKeeper keeper) { keep_update_ = std::move(keeper); }
  /// With shared noise, it gets the step's share, and the local update is empty.
  using ShareKeeper = std::function<Status(const privacy::NoiseShare& share)>;
  void keep_shares(ShareKeeper keeper) { keep_share_ = std::move(keeper); }
  /// Takes a step (from 0, of the whole training) with an update that was kept: no lot, no charge.
  /// Errors: mismatch (another number of values).
  Status replay(std::uint64_t step, std::span<const float> update, std::vector<float>& values);

  std::uint64_t steps_done() const { return steps_done_; }
  OptimizerState optimizer_state() const;
  /// Goes on from a checkpoint of the same configuration: `steps_done` steps were taken, the last
  /// of them just before `next_step` of the whole training (more, where rounds were missed).
  /// Errors: those of AdapterOptimizer::restore.
  Status restore(OptimizerState state, std::uint64_t steps_done, std::uint64_t next_step);
  Status restore(OptimizerState state, std::uint64_t steps_done) {
    return restore(std::move(state), steps_done, steps_done);
  }
  /// `values` in the adapter's shapes.
  model::LoraAdapter adapter_of(const std::vector<float>& values) const;

 private:
  /// The aggregator then takes the steps, and the hospital moves neither values nor an optimizer.
  bool shares_noise() const { return engine_.params().sharing.is_shared(); }
  Status check_rounds_count(std::uint32_t round);
  Result<StepReport> step(privacy::PrivateRound& round, std::uint64_t index,
                          std::vector<float>& values, const std::atomic<bool>& stop);
  /// Samples the step's batch, which charges it, and returns the sum of its clipped gradients.
  Result<ClippedSum> sum_batch(privacy::PrivateRound& round, std::uint64_t index,
                               StepReport& report, const std::atomic<bool>& stop);
  Result<StepReport> forfeit(std::uint64_t index, std::vector<float>& values);

  LocalModel& local_;
  AdapterOptimizer optimizer_;
  std::vector<DataUnit> units_;
  privacy::PrivacyEngine& engine_;
  BeforeBatch before_batch_;
  std::vector<std::uint32_t> unit_tokens_;  ///< length of each unit, for the lots' capacity
  DriftCorrection drift_;
  RoundValues round_values_;
  std::uint64_t steps_done_ = 0;
  /// Is 0 without an aggregator, which selects the words from the sum of all hospitals.
  std::uint32_t aggregated_round_ = 0;
  UpdateKeeper keep_update_;
  ShareKeeper keep_share_;
  std::optional<ConstantTime> constant_time_, stored_time_;
  std::optional<StepAllowance> allowance_;
  BeforeStep before_step_;
  bool has_stopped_paying_ = false, has_said_so_ = false;
  std::uint64_t rejected_units_ = 0, forfeited_ = 0;  ///< since take_warnings()
};

}  // namespace hippocrypt::federation
