#include "app/settings/output_recipe.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "app/settings/open_settings.hpp"
#include "app/settings/recipe.hpp"
#include "federation/common/output_rounds.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::OutputRounds;

constexpr std::uint32_t usual_output_tokens = 768;
/// These are the steps by effort. Each samples this share of the patients.
constexpr std::array<std::uint32_t, 3> output_steps{48, 120, 240};
constexpr double output_sampling_rate = 0.25;
/// With less than this product of patients and epsilon, too few tokens stand out from the noise.
constexpr double least_patients_times_epsilon = 8000;

/// All steps together may add noise of about this size to a logit, which the momentum multiplies by
/// five. They add less where the noise of their summed gradients exceeds `small_output_noise`.
constexpr double most_logit_noise = 0.6, small_output_noise = 0.006;
constexpr double largest_output_step = 120;

/// Returns the first setting that rules an output adapter out, or null.
const char* obstacle_to_output(const FederationConfig& config) {
  for (const auto& [key, is_used] :
       {std::pair{"aggregation.strategy",
                  config.aggregation.strategy != federation::StrategyKind::fedavg},
        {"adapter.invocation_tokens", config.adapter.is_activated()},
        {"adapter.mode", config.adapter.mode == federation::AdapterMode::fed_sb},
        {"privacy.dp_forward", config.dp_forward.has_value()},
        {"training.hidden_states", config.training.hidden_states == federation::StateKeeping::keep},
        {"encryption.two_trips", config.encryption.two_trips}}) {
    if (is_used) return key;
  }
  return nullptr;
}

/// A file that sets any of these has asked for LoRA.
bool has_lora_settings(const Document& document) {
  constexpr std::array keys{
      "adapter.mode",          "adapter.rank",           "adapter.alpha",
      "adapter.targets",       "adapter.blocks",         "adapter.frozen_factor",
      "training.optimizer",    "training.learning_rate", "training.schedule",
      "training.warmup_steps", "training.backprop",      "training.full_weight_loss"};
  return std::ranges::any_of(keys, [&](const char* key) { return document.find(key) != nullptr; });
}

class OutputRecipe : OpenSettings {
 public:
  using OpenSettings::OpenSettings;

  void apply() {
    if (!is_derived("head.output_tokens") && is_default()) {
      set("head.output_tokens", config_.head.output_tokens, usual_output_tokens,
          builds_on_lists(config_)
              ? "it leaves the start's LoRA free of noise"
              : "with so many patients, an output adapter learns more than private LoRA");
    }
    if (!config_.trains_output()) return;
    take_rounds();
    fit_later("head.learning_rate");
    if (config_.training.recipe == 0 || config_.trains_lora()) return;
    sample(output_sampling_rate * static_cast<double>(config_.sampled_units()),
           "steps on stored hidden states are cheap, and large batches need the least noise");
    if (config_.task.writes_answers() && config_.task.answer_values->empty()) {
      set("adapter.sentence_selector", config_.adapter.sentence_selector, true,
          "it finds the sentences that a stock answer leaves out");
    }
  }

 private:
  bool is_default() const {
    if (config_.training.recipe == 0 || !config_.task.writes_answers()) return false;
    if (obstacle_to_output(config_) != nullptr || !federation::is_private(config_.privacy))
      return false;
    if (!is_open("head.rounds") || !is_open("head.learning_rate")) return true;
    if (has_lora_settings(document_) ||
        (!is_open("run.rounds") && config_.run.rounds < OutputRounds::fewest))
      return false;
    return builds_on_lists(config_) || signal() >= least_patients_times_epsilon;
  }

  void take_rounds() {
    federation::RunConfig& run = config_.run;
    if (config_.training.recipe > 0) {
      set("run.steps_per_round", run.steps_per_round, 1U,
          "the hospitals' noise is averaged after every step");
      const std::uint32_t steps =
          output_steps.at(static_cast<std::size_t>(config_.training.effort));
      if (is_open("head.rounds")) {
        set("run.rounds", run.rounds, std::max(OutputRounds::fewest, steps / run.steps_per_round),
            fmt::format("{} steps, for the effort {}", steps, to_string(config_.training.effort)));
      } else {
        set("run.rounds", run.rounds, config_.head.rounds, "those of the output adapter");
      }
    }
    set("head.rounds", config_.head.rounds, run.rounds, "all, so no note needs a backward pass");
  }
};

}  // namespace

bool builds_on_lists(const FederationConfig& config) {
  return !config.task.answer_values->empty() && config.adapter.builds_on_start();
}

void apply_output_recipe(const Document& document, FederationConfig& config) {
  OutputRecipe{document, config}.apply();
}

double output_step_size(const FederationConfig& config, std::size_t hospitals) {
  const double steps =
      static_cast<double>(config.head.rounds - OutputRounds::of(config).before_rows()) *
      config.run.steps_per_round;
  // The rate falls in the second half of the steps, which leaves two thirds of the noise's
  // variance.
  const double noise = step_noise(config, hospitals) * std::sqrt(steps * 2 / 3);
  // Most hospitals of a large study are far smaller than privacy.patients, which shortens the mean.
  const double largest = largest_output_step * std::sqrt(static_cast<double>(hospitals));
  if (noise == 0) return largest_output_step;
  return std::min(largest,
                  most_logit_noise * std::sqrt(std::min(1.0, small_output_noise / noise)) / noise);
}

Status check_output_adapter(const Document& document, const FederationConfig& config) {
  if (!config.trains_output()) {
    if (config.head.rounds == 0 && config.head.learning_rate == 0) return {};
    return document.problem_at_first({"head.rounds", "head.learning_rate"},
                                     "needs an output adapter, which this run does not train; set "
                                     "head.output_tokens, or leave [head] out");
  }
  if (const char* key = obstacle_to_output(config)) {
    return document.problem(
        key, "cannot be used with an output adapter; leave it out, or set head.output_tokens = 0");
  }
  if (config.head.rounds >= OutputRounds::fewest) return {};
  return document.problem_at_first(
      {"head.rounds", "run.rounds", "head.output_tokens"},
      fmt::format(
          "the three phases of an output adapter need at least {} rounds; raise their number",
          OutputRounds::fewest));
}

}  // namespace hippocrypt::app
