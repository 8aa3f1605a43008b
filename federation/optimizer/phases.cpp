#include "federation/optimizer/phases.hpp"

#include <algorithm>

namespace hippocrypt::federation {

TrainingPhases::TrainingPhases(const FederationConfig& config) : parts_{config} {
  std::uint64_t end = 0;
  for (const auto& leader : parts_) {
    for (Phase phase : leader->phases()) {
      for (const auto& other : parts_) other->join(phase);
      phase.first_step = end;
      end += phase.steps;
      phases_.push_back(phase);
    }
  }
  teach_only(config.annotated_anywhere());
}

Phase TrainingPhases::at(std::uint64_t step) const {
  Phase phase = *std::prev(std::ranges::upper_bound(phases_, step, {}, &Phase::first_step));
  if (phase.turn_steps == 0) return phase;
  phase.turn = (step - phase.first_step) / phase.turn_steps;
  if (!phase.passes_model()) return phase;
  phase.turn %= 2;  // In the journal of a RoLoRA run, the two factors take turns, B first.
  phase.factors = phase.turn == 1 ? model::Trainable::a_only : model::Trainable::b_only;
  return phase;
}

Phase TrainingPhases::whole() const {
  Phase phase = phases_.back();
  phase.trains_head = true;
  return phase;
}

void TrainingPhases::teach_only(task::AnnotatedValues annotated) {
  taught_rows_.clear();
  for (const auto& part : parts_) taught_rows_.append_range(part->taught_rows(annotated));
}

void TrainingPhases::clear_fixed_rows(std::uint64_t step, const Matrix& head,
                                      std::span<float> gradient) const {
  const Phase phase = at(step);
  if (!phase.trains_head) return;
  gradient = gradient.first(gradient.size() - phase.companion_values);
  for (std::size_t row = 0; row < taught_rows_.size(); ++row) {
    if (taught_rows_[row]) continue;
    std::ranges::fill(gradient.last(head.size()).subspan(row * head.cols(), head.cols()), 0.0F);
  }
}

RoundValues round_values_of(const FederationConfig& config, const model::LoraAdapter& adapter) {
  const TrainingPhases phases{config};
  const std::size_t lora_and_head = phases.whole().size(adapter);
  std::vector<RoundValues::OfPhase> all;
  for (const Phase& phase : phases.all()) {
    if (phase.steps == 0) continue;
    const ChangedValues changed =
        phase.part->changed_values(phase, adapter, lora_and_head - adapter.head().size());
    const bool sends_gradient = config.shares_noise() && !phase.passes_model();
    const std::uint64_t end = (phase.first_step + phase.steps) / config.run.steps_per_round;
    all.push_back({std::min<std::uint64_t>(end, config.training_rounds()),
                   sends_gradient ? ValueRange{0, phase.size(adapter)} : changed.by_steps,
                   changed.by_round});
  }
  // The round of the last evaluation trains nothing.
  if (config.evaluation.is_enabled()) all.emplace_back();
  return {lora_and_head + adapter.names().size() + adapter.output().size(), std::move(all)};
}

void finish_selection(const FederationConfig& config, const model::LoraConfig& shape,
                      std::uint64_t step, std::size_t hospitals, std::span<float> values) {
  const std::uint64_t steps = config.run.steps_per_round;
  if ((step + 1) % steps != 0) return;
  for (const auto& part : Parts{config}) part->finish_round(step / steps, hospitals, shape, values);
}

}  // namespace hippocrypt::federation
