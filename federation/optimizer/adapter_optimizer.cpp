#include "federation/optimizer/adapter_optimizer.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hippocrypt::federation {
namespace {

/// Returns the settings of a phase's optimizer, given those for LoRA.
TrainingConfig optimizer_of(const Phase& phase, const TrainingConfig& training) {
  constexpr double stored_rows_momentum = 0.8;
  if (phase.passes_model()) return training;
  return {.optimizer = OptimizerKind::sgd, .momentum = stored_rows_momentum};
}

OptimizerState zero_state(OptimizerKind kind, std::size_t size) {
  if (kind == OptimizerKind::sgd) return model::SgdState{std::vector<float>(size)};
  return model::AdamWState{0, std::vector<float>(size), std::vector<float>(size)};
}

}  // namespace

Result<AdapterOptimizer::Kind> AdapterOptimizer::kind_of(const TrainingConfig& training,
                                                         OptimizerState state) {
  if (auto* const saved = std::get_if<model::SgdState>(&state)) {
    const model::SgdOptions options{training.momentum, training.weight_decay};
    HIPPOCRYPT_TRY(auto sgd, model::Sgd::restore(options, std::move(*saved)));
    return Kind{std::move(sgd)};
  }
  const model::AdamWOptions options{training.beta1, training.beta2, training.epsilon,
                                    training.weight_decay};
  auto& saved = std::get<model::AdamWState>(state);
  HIPPOCRYPT_TRY(auto adamw, model::AdamW::restore(options, std::move(saved)));
  return Kind{std::move(adamw)};
}

Result<AdapterOptimizer> AdapterOptimizer::create(const FederationConfig& config,
                                                  model::LoraAdapter& adapter, double clip) {
  const TrainingConfig& training = config.training;
  // The settings are checked here, so that no step can fail after it was charged.
  HIPPOCRYPT_TRY(auto checked, kind_of(training, zero_state(training.optimizer, 0)));
  const std::uint64_t steps = std::max<std::uint64_t>(config.lora_steps(), 1);
  const model::ScheduleOptions options{training.schedule, training.learning_rate,
                                       training.final_learning_rate, training.warmup_steps, steps};
  HIPPOCRYPT_TRY(const auto schedule, model::Schedule::create(options));
  return AdapterOptimizer{config, adapter, clip, schedule, std::move(checked)};
}

AdapterOptimizer::AdapterOptimizer(const FederationConfig& config, model::LoraAdapter& adapter,
                                   double clip, model::Schedule schedule, Kind kind)
    : training_{config.training},
      phases_{config},
      steps_per_round_{config.run.steps_per_round},
      schedule_{schedule},
      adapter_{&adapter},
      clip_{clip},
      kind_{std::move(kind)} {
  begin(phases_.at(0));
}

void AdapterOptimizer::begin(Phase phase) {
  const TrainingConfig training = optimizer_of(phase, training_);
  kind_ = kind_of(training, zero_state(training.optimizer, phase.size(*adapter_))).value();
  phase_ = phase;
}

double AdapterOptimizer::rate_at(std::uint64_t step) const {
  const Phase phase = phases_.at(step);
  if (phase.passes_model()) return schedule_.at(step - phase.first_step);
  if (phase.fills_table) return 0;
  // On stored rows, the rate is constant for half of the steps, and then falls linearly.
  const double left =
      1 - static_cast<double>(step - phase.first_step) / static_cast<double>(phase.steps);
  return phase.peak_rate * std::clamp(2 * left, 0.0, 1.0);
}

void AdapterOptimizer::step(std::uint64_t step, std::vector<float> gradient,
                            std::span<float> values, std::span<const float> whitening,
                            const Correction& correct) {
  if (phases_.at(step) != phase_) begin(phases_.at(step));
  const auto descend = [&](std::span<float> moved) {
    const double rate = phase_.passes_model() ? rate_at(step) : rate_at(step) / clip_;
    if (correct && phase_.passes_model()) correct(moved, gradient);
    std::visit([&](auto& kind) { kind.step(moved, gradient, rate); }, kind_);
  };
  const auto share = static_cast<float>(1 / (clip_ * steps_per_round_));
  model::scatter<float>(values, phases_.trainable(), *adapter_);
  phase_.part->update(phase_, {gradient, share, whitening, descend}, *adapter_);
  model::gather<float>(*adapter_, phases_.trainable(), values);
}

OptimizerState AdapterOptimizer::state() const {
  return std::visit([](const auto& kind) { return OptimizerState{kind.state()}; }, kind_);
}

Status AdapterOptimizer::restore(OptimizerState state, std::uint64_t last_step) {
  const Phase phase = phases_.at(last_step);
  const TrainingConfig training = optimizer_of(phase, training_);
  const auto* const sgd = std::get_if<model::SgdState>(&state);
  if ((sgd != nullptr) != (training.optimizer == OptimizerKind::sgd)) {
    return Error{Errc::mismatch, fmt::format("the saved optimizer state does not belong to {}",
                                             to_string(training.optimizer))};
  }
  const std::size_t size =
      sgd != nullptr ? sgd->velocity.size() : std::get<model::AdamWState>(state).first.size();
  if (size != phase.size(*adapter_)) {
    return Error{Errc::mismatch,
                 fmt::format("the optimizer's saved state has {} values; the adapter has {}", size,
                             phase.size(*adapter_))};
  }
  HIPPOCRYPT_TRY(kind_, kind_of(training, std::move(state)));
  phase_ = phase;
  return {};
}

}  // namespace hippocrypt::federation
