#include "federation/client/training/phases.hpp"

#include <numeric>

#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {
namespace {

constexpr double head_momentum = 0.8;

}  // namespace

std::vector<std::size_t> Phase::layers(const model::LoraAdapter& adapter) const {
  if (is_head_alone()) return {adapter.head().size()};
  std::vector<std::size_t> sizes = model::layer_sizes(adapter, factors);
  if (part == model::FlatPart::lora && adapter.config().has_head()) sizes.pop_back();
  return sizes;
}

std::size_t Phase::size(const model::LoraAdapter& adapter) const {
  const std::vector<std::size_t> sizes = layers(adapter);
  return std::accumulate(sizes.begin(), sizes.end(), std::size_t{0});
}

TrainingConfig Phase::optimizer(const TrainingConfig& training) const {
  if (!is_head_alone()) return training;
  return {.optimizer = OptimizerKind::sgd, .momentum = head_momentum};
}

HeadTraining HeadTraining::of(const FederationConfig& config) {
  if (!config.has_head()) return {};
  const bool stays_fixed = is_private(config.privacy) && config.head.rounds > 0;
  const std::uint64_t rounds = std::min(config.head.rounds, config.run.rounds);
  return {task::head_layout(config.task), rounds * config.run.steps_per_round,
          config.head.learning_rate, stays_fixed ? model::FlatPart::lora : model::FlatPart::all};
}

double HeadTraining::rate_at(std::uint64_t step) const {
  const double left = 1 - static_cast<double>(step) / static_cast<double>(steps);
  return learning_rate * std::clamp(2 * left, 0.0, 1.0);
}

}  // namespace hippocrypt::federation
