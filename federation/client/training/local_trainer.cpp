#include "federation/client/training/local_trainer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "federation/client/data/window_draw.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns the mean of the losses that are finite, or NaN.
double mean_finite_loss(const UnitLosses& losses) {
  LossSum sum;
  for (const double loss : losses) {
    sum.loss += std::isfinite(loss) ? loss : 0;
    sum.tokens += std::isfinite(loss) ? 1U : 0U;
  }
  return sum.mean();
}

}  // namespace

LocalTrainer::LocalTrainer(LocalModel& local, AdapterOptimizer optimizer,
                           std::vector<DataUnit> units, privacy::PrivacyEngine& engine,
                           BeforeBatch before_batch)
    : local_{local},
      optimizer_{std::move(optimizer)},
      units_{std::move(units)},
      engine_{engine},
      before_batch_{std::move(before_batch)},
      unit_tokens_{token_counts(units_)},
      drift_{local.config.aggregation},
      round_values_{round_values_of(local.config, local.adapter)} {}

Result<ClippedSum> LocalTrainer::sum_batch(privacy::PrivateRound& round, std::uint64_t index,
                                           StepReport& report, const std::atomic<bool>& stop) {
  const Phase phase = local_.phases.at(index);
  const auto source = gradient_source(local_, phase);
  const bool is_stored = source->reads_features();
  if (before_batch_) before_batch_(index);
  if (allowance_) HIPPOCRYPT_TRY_VOID(allowance_->take(index, aggregated_round_));
  const privacy::LotRoom room{unit_tokens_, local_.room.lot_capacity()};
  SampledBatch batch;
  HIPPOCRYPT_TRY(batch.indices, is_stored ? round.next_lot() : round.next_lot(room));
  // The epsilon that a withdrawal states covers only the charges before its row.
  if (before_step_ && !before_step_(stop)) return Error{Errc::cancelled, "stopped by the user"};
  ClippedSum sum = round.accumulator(phase.layers(local_.adapter));
  const auto began = std::chrono::steady_clock::now();
  for (const std::size_t i : batch.indices) {
    if (!is_stored) batch.units.push_back(draw_windows(units_[i], local_.config.run.seed, index));
    report.tokens += (is_stored ? units_[i] : batch.units.back()).adapted_tokens();
  }
  HIPPOCRYPT_TRY(const UnitLosses losses, source->add(batch, sum));
  report.loss = mean_finite_loss(losses);
  batch.units.clear();  // Freeing them takes a time that depends on the batch, so it is measured.
  report.work = std::chrono::steady_clock::now() - began;
  report.used_features = is_stored;
  return sum;
}

Result<StepReport> LocalTrainer::step(privacy::PrivateRound& round, std::uint64_t index,
                                      std::vector<float>& values, const std::atomic<bool>& stop) {
  if (!values.empty()) local_.load(values);
  StepReport report{.learning_rate = optimizer_.rate_at(index)};
  HIPPOCRYPT_TRY(ClippedSum sum, sum_batch(round, index, report, stop));
  report.rejected = sum.rejected();
  rejected_units_ += report.rejected;
  report.clipped = sum.clipped();
  report.clip = sum.rule().clip;
  std::vector<float> gradient;
  if (shares_noise()) {
    const std::size_t size = std::max(sum.size(), round_values_.at(aggregated_round_).update.count);
    const auto share = round.share(std::move(sum), size, local_.threads);
    if (keep_share_) HIPPOCRYPT_TRY_VOID(keep_share_(share));
  } else {
    gradient.resize(sum.size());
    round.privatize(std::move(sum), gradient, local_.threads);
    local_.phases.clear_fixed_rows(index, local_.adapter.head(), gradient);
  }
  if (!local_.phases.at(index).passes_model()) {
    // A step on stored rows is measured in clipping norms, also where the norm changes.
    for (float& value : gradient) value *= static_cast<float>(engine_.params().clip / report.clip);
  }
  if (keep_update_) HIPPOCRYPT_TRY_VOID(keep_update_(index, gradient, round.clip()));
  HIPPOCRYPT_TRY_VOID(replay(index, gradient, values));
  return report;
}

Result<StepReport> LocalTrainer::forfeit(std::uint64_t index, std::vector<float>& values) {
  const std::vector<float> zeros(shares_noise() ? 0 : optimizer_.gradient_size(index));
  if (keep_update_) HIPPOCRYPT_TRY_VOID(keep_update_(index, zeros, engine_.clip()));
  HIPPOCRYPT_TRY_VOID(replay(index, zeros, values));
  ++forfeited_;
  return StepReport{.loss = std::numeric_limits<double>::quiet_NaN(),
                    .learning_rate = optimizer_.rate_at(index),
                    .clip = engine_.clip()};
}

Status LocalTrainer::take_steps(const Stretch& stretch, std::vector<float>& values,
                                const std::atomic<bool>& stop, const StepCallback& on_step) {
  const std::uint64_t lost = allowance_ ? allowance_->forfeited_from(stretch.first_step) : 0;
  std::optional<privacy::PrivateRound> permit;
  if (lost < stretch.count) {
    HIPPOCRYPT_TRY(permit, engine_.begin_round(stretch.round, stretch.count - lost,
                                               stretch.first_step + lost));
  }
  for (std::uint64_t k = 0; k < stretch.count; ++k) {
    if (before_step_) before_step_(stop);
    if (stop) return Error{Errc::cancelled, "stopped by the user"};
    HIPPOCRYPT_TRY_VOID(check_converging(values));
    const std::uint64_t index = stretch.first_step + k;
    HIPPOCRYPT_TRY(StepReport report,
                   k < lost ? forfeit(index, values) : step(*permit, index, values, stop));
    report.step = k + 1;
    on_step(report);
    std::optional<ConstantTime>& time = report.used_features ? stored_time_ : constant_time_;
    if (time) HIPPOCRYPT_TRY_VOID(time->wait_after(report.work));
  }
  return {};
}

Status LocalTrainer::pay_for_rest() {
  const std::uint64_t steps = local_.config.run.steps_per_round;
  while (allowance_ && allowance_->next_step() < local_.config.run.rounds * steps) {
    const std::uint64_t first = allowance_->next_step(), number = first / steps + 1;
    auto round = engine_.begin_round(number, number * steps - first, first);
    if (!round) return round.error().code == Errc::budget_exhausted ? Status{} : round.error();
    while (round->steps_left() > 0) {
      HIPPOCRYPT_TRY_VOID(allowance_->take(allowance_->next_step()));
      HIPPOCRYPT_TRY_VOID(round->forfeit_lot());
    }
  }
  return {};
}

Status LocalTrainer::check_rounds_count(std::uint32_t round) {
  const std::uint32_t limit = local_.config.rounds.uncounted_rounds;
  if (!allowance_ || allowance_->may_pay_for(round, limit)) return {};
  has_stopped_paying_ = true;
  return Error{Errc::budget_exhausted, "it has stopped paying for rounds that do not count"};
}

void LocalTrainer::count_round(std::uint32_t round) {
  // If this is not saved, the hospital only stops paying sooner.
  if (allowance_) static_cast<void>(allowance_->count(round));
}

Result<std::vector<float>> LocalTrainer::train_round(std::uint32_t round, std::uint32_t steps,
                                                     const std::vector<float>& global,
                                                     const std::atomic<bool>& stop,
                                                     const StepCallback& on_step,
                                                     const KeptSteps& kept) {
  const std::uint64_t first_step = (std::uint64_t{std::max(round, 1U)} - 1) * steps;
  HIPPOCRYPT_TRY_VOID(check_rounds_count(round));
  aggregated_round_ = std::max(round, 1U);
  if (global.size() != local_.flat_size()) {
    return Error{Errc::mismatch,
                 fmt::format("the round's adapter has {} values; this hospital's has {}",
                             global.size(), local_.flat_size())};
  }
  std::vector<float> values;
  if (!shares_noise()) values = global;
  if (shares_noise() || drift_.wants_anchor()) local_.load(global);
  if (drift_.wants_anchor()) drift_.set_anchor(local_.phases.at(first_step).values(local_.adapter));
  std::uint64_t done = 0;
  if (kept) {
    HIPPOCRYPT_TRY(done, kept(values));
  }
  if (done < steps) {
    HIPPOCRYPT_TRY_VOID(
        take_steps({round, first_step + done, steps - done}, values, stop, [&](StepReport report) {
          report.step += done;
          on_step(report);
        }));
  }
  // The aggregator would refuse such an update; here the cause is known.
  HIPPOCRYPT_TRY_VOID(check_converging(values));
  drift_.set_anchor({});
  std::ranges::transform(values, global, values.begin(), std::minus{});
  return values;
}

std::vector<Notice> LocalTrainer::take_warnings() {
  std::vector<Notice> warnings;
  const auto add = [&warnings](std::uint64_t count, const char* what, const char* effect) {
    if (count == 0) return;
    warnings.push_back(Notice::warning(
        "not_finite",
        fmt::format("NaN or infinity arose in {} of the {}, which {}; if training has diverged, "
                    "lower training.learning_rate",
                    count, what, effect)));
  };
  add(std::exchange(rejected_units_, 0), "patients' gradients", "counted as zero");
  add(std::exchange(local_.rejected_heldout, 0), "held-out notes", "the loss leaves out");
  if (forfeited_ > 0) {
    warnings.push_back(Notice::warning(
        "steps_left_out", fmt::format("crashes have wasted more than the {} batches that the run's "
                                      "epsilon allows for, so it continues without {} of its steps",
                                      spare_steps, std::exchange(forfeited_, 0))));
  }
  if (has_stopped_paying_ && !std::exchange(has_said_so_, true)) {
    warnings.push_back(Notice::warning(
        "stopped_paying",
        fmt::format("this hospital was missing from {} rounds that it had paid for, so it pays for "
                    "no more; if it is slow, raise federation.deadline_s, and then resume with a "
                    "higher federation.uncounted_rounds",
                    local_.config.rounds.uncounted_rounds)));
  }
  if (auto full = local_.input_cache ? local_.input_cache->take_warning() : std::nullopt)
    warnings.push_back(std::move(*full));
  std::string late = constant_time_ ? constant_time_->take_warning() : "";
  if (late.empty() && stored_time_) late = stored_time_->take_warning();
  if (!late.empty()) warnings.push_back(Notice::warning("time_exceeded", std::move(late)));
  return warnings;
}

Status LocalTrainer::replay(std::uint64_t step, std::span<const float> update,
                            std::vector<float>& values) {
  if (shares_noise()) {
    ++steps_done_;
    return {};
  }
  if (update.size() != optimizer_.gradient_size(step)) {
    return Error{Errc::mismatch, "the journal's update does not have the adapter's size"};
  }
  std::span<const float> whitening;
  if (local_.phases.at(step).has_public_whitening()) whitening = local_.whitening().matrix.values();
  optimizer_.step(step, {update.begin(), update.end()}, values, whitening,
                  std::bind_front(&DriftCorrection::correct, &drift_));
  if (aggregated_round_ == 0)
    finish_selection(local_.config, local_.adapter.config(), step, 1, values);
  ++steps_done_;
  return {};
}

OptimizerState LocalTrainer::optimizer_state() const {
  return shares_noise() ? OptimizerState{} : optimizer_.state();
}

Status LocalTrainer::restore(OptimizerState state, std::uint64_t steps_done,
                             std::uint64_t next_step) {
  // It was saved after the last step that was taken, and is of what that step trained.
  if (!shares_noise())
    HIPPOCRYPT_TRY_VOID(optimizer_.restore(std::move(state), next_step > 0 ? next_step - 1 : 0));
  steps_done_ = steps_done;
  return {};
}

model::LoraAdapter LocalTrainer::adapter_of(const std::vector<float>& values) const {
  model::LoraAdapter adapter = local_.adapter;
  model::scatter<float>(values, local_.phases.trainable(), adapter);
  return adapter;
}

}  // namespace hippocrypt::federation
