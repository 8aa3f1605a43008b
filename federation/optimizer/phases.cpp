#include "federation/optimizer/phases.hpp"

#include <cmath>
#include <numeric>

#include "federation/adapter/adapter_factory.hpp"
#include "federation/optimizer/output_updates.hpp"
#include "model/lora/unit_gradient.hpp"
#include "task/config/word_selection.hpp"

namespace hippocrypt::federation {
namespace {

constexpr double head_momentum = 0.8;

}  // namespace

std::vector<std::size_t> Phase::layers(const model::LoraAdapter& adapter) const {
  if (output != OutputPhase::none) return {released_values(output, adapter)};
  if (word_slice) return {adapter.config().head().scratch_values};
  if (is_head_alone()) return {adapter.head().size() + name_gradients};
  std::vector<std::size_t> sizes = model::layer_sizes(adapter, factors);
  if (part == model::FlatPart::lora && adapter.head().size() > 0) sizes.pop_back();
  return sizes;
}

std::size_t Phase::size(const model::LoraAdapter& adapter) const {
  const std::vector<std::size_t> sizes = layers(adapter);
  return std::accumulate(sizes.begin(), sizes.end(), std::size_t{0});
}

std::vector<float> Phase::values(const model::LoraAdapter& adapter) const {
  std::vector<float> flat(is_head_alone() ? adapter.head().size() : size(adapter));
  model::gather<float>(adapter, factors, flat, part);
  return flat;
}

TrainingConfig Phase::optimizer(const TrainingConfig& training) const {
  if (!is_head_alone()) return training;
  return {.optimizer = OptimizerKind::sgd, .momentum = head_momentum};
}

TrainingPhases TrainingPhases::of(const FederationConfig& config) {
  const std::uint64_t round = config.run.steps_per_round;
  TrainingPhases phases{trainable_of(config.adapter.mode), config.run.rounds * round,
                        config.adapter.mode == AdapterMode::rolora ? round : 0};
  if (config.adapter.sentence_selector) phases.later = model::FlatPart::lora_and_head;
  if (!config.uses_features()) return phases;
  phases.head_steps = std::min(config.head.rounds, config.run.rounds) * round;
  phases.lora_steps -= phases.head_steps;
  phases.head_rate = config.head.learning_rate;
  phases.steps_per_round = round;
  if (config.trains_output()) {
    phases.output = OutputRounds::of(config);
    phases.selection_steps = phases.output.before_rows() * round;
    return phases;
  }
  phases.taught_rows = task::taught_outputs(config.task, config.annotated_anywhere());
  phases.names = task::NameLayout{config.task};
  phases.selection_steps = std::min(config.head.selection_rounds * round, phases.head_steps);
  const bool stays_fixed =
      phases.names.weights() > 0 ||
      ((is_private(config.privacy) || config.privacy.keeps_start) && config.head.rounds > 0);
  if (!stays_fixed) phases.later = model::FlatPart::lora_and_head;
  return phases;
}

Phase TrainingPhases::at(std::uint64_t step) const {
  if (const OutputPhase own = output.at(step / steps_per_round); own != OutputPhase::none)
    return {.factors = trainable, .part = model::FlatPart::head, .output = own};
  if (step < selection_steps)
    return {trainable, model::FlatPart::head, 0,
            static_cast<std::uint32_t>(step / steps_per_round)};
  if (step < head_steps) return {trainable, model::FlatPart::head, names.gradients()};
  if (alternate_every == 0) return {trainable, later};
  const bool odd = (step - head_steps) / alternate_every % 2 == 1;
  return {odd ? model::Trainable::a_only : model::Trainable::b_only, later};
}

void TrainingPhases::clear_fixed_rows(std::uint64_t step, const Matrix& head,
                                      std::span<float> gradient) const {
  const Phase phase = at(step);
  if (phase.part == model::FlatPart::lora || phase.word_slice) return;
  gradient = gradient.first(gradient.size() - phase.name_gradients);
  for (std::size_t row = 0; row < taught_rows.size(); ++row) {
    if (taught_rows[row]) continue;
    std::ranges::fill(gradient.last(head.size()).subspan(row * head.cols(), head.cols()), 0.0F);
  }
}

void finish_selection(const FederationConfig& config, const model::LoraConfig& shape,
                      std::uint64_t step, std::size_t hospitals, std::span<float> values) {
  const std::uint64_t steps = config.run.steps_per_round, round = step / steps;
  if ((step + 1) % steps != 0) return;
  if (config.trains_output()) {
    const model::OutputLayout layout = shape.output();
    finish_output_round(OutputRounds::of(config), round, layout, values.last(layout.size()));
  }
  if (round >= std::min(config.head.selection_rounds, config.head.rounds)) return;
  const auto sums = static_cast<double>(hospitals * steps);
  const double own_noise = config.noise_sharing().share_multiplier(config.privacy.noise_multiplier);
  const task::NameLayout names{config.task};
  select_words(config.task, round,
               {config.privacy.expected_lot * sums, own_noise * std::sqrt(sums)},
               values.last(names.stored() + names.scratch()));
}

}  // namespace hippocrypt::federation
