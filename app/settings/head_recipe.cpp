#include "app/settings/head_recipe.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "app/settings/name_recipe.hpp"
#include "app/settings/open_settings.hpp"
#include "app/settings/recipe.hpp"
#include "model/lora/lora_config.hpp"
#include "task/config/head_outputs.hpp"

namespace hippocrypt::app {
namespace {

using federation::Effort;

/// Holds how a run with noise is divided between the head and LoRA.
struct PhaseRules {
  std::array<double, 3> head_steps;  ///< by effort, where no LoRA follows
  /// LoRA follows the head from these values of the signal.
  double thorough_lora_from, standard_lora_from;
  double steps_before_lora, standard_lora_steps;
};
constexpr PhaseRules label_phases{{30, 60, 100}, 4000, 160'000, 48, 24};
constexpr PhaseRules word_phases{{30, 60, 100}, 4000, 40'000, 48, 48};
constexpr PhaseRules mention_phases{{30, 48, 100}, 20'000, 160'000, 72, 24};
constexpr double noisy_lora_steps = 24;
/// From this signal on, a head for whole mentions gains from twice the standard steps.
constexpr double more_mention_steps_from = 40'000;
/// These bound the patients in a step, without and with a LoRA phase.
constexpr double largest_head_batch = 4000, largest_lora_batch = 250;
/// With smaller batches in the whole study, such a head loses more than LoRA gains.
constexpr double mention_lora_batch = 1000;

constexpr std::array noiseless_epochs{1.0, 3.0, 6.0};  ///< of LoRA, by effort
constexpr std::uint32_t noiseless_rounds = 20, noiseless_head_steps = 200;
constexpr double noiseless_lora_batch = 16, most_noiseless_patients = 10'000;
constexpr double least_noiseless_steps = 100;       ///< of each phase, however few the patients are
constexpr double noiseless_label_lora_from = 5000;  ///< patients

/// A path is the head's step size times its steps. Few labels overfit early, so theirs is shorter.
constexpr double longest_path = 4800, shortest_label_path = 200, label_path_factor = 0.003;
constexpr double path_times_remaining_noise = 0.38;
constexpr double largest_head_step = 80, largest_step_per_patient = 0.4;
/// A head for whole mentions needs a shorter path, and oscillates with larger steps.
constexpr double longest_mention_path = 2400, largest_mention_step = 42;

/// A head that a study has trained is forgotten on a longer path.
constexpr double path_share_from_study = 1.0 / 15;

/// A head's biases make up for the mean of the hidden states, so they far exceed LoRA's values.
constexpr double head_value_range = 1024;

std::uint32_t whole_above(double value) { return static_cast<std::uint32_t>(std::ceil(value)); }

class HeadRecipe : OpenSettings {
 public:
  using OpenSettings::OpenSettings;

  void apply(const model::ModelConfig& encoder) {
    choose_layer(encoder);
    choose_tagging();
    const bool has_steps = apply_name_recipe(document_, config_);
    if (config_.training.recipe == 0) {
      set("head.rounds", config_.head.rounds, config_.run.rounds, "all, without a recipe");
    } else if (!has_steps) {
      federation::is_private(config_.privacy) ? with_noise() : without_noise();
    }
    fit_later("head.learning_rate");
    if (config_.masks_sums()) {
      set("secagg.range", config_.secagg.range, head_value_range, "holds the values of a head");
    }
  }

 private:
  std::size_t effort() const { return static_cast<std::size_t>(config_.training.effort); }
  double patients() const { return static_cast<double>(config_.privacy.patients); }

  bool has_tags() const { return task::head_layout(config_.task).has_tags(); }
  bool scores_mentions() const { return config_.task.tagging == task::Tagging::mentions; }
  const PhaseRules& phases() const {
    if (scores_mentions()) return mention_phases;
    return has_tags() ? word_phases : label_phases;
  }

  void choose_layer(const model::ModelConfig& encoder) {
    const auto layer = has_tags() ? static_cast<std::uint32_t>(3 * encoder->blocks / 4)
                                  : deepest_layer_for(config_.task, encoder);
    set("head.layer", config_.head.layer, std::max(1U, layer),
        has_tags() ? fmt::format("three quarters of {} layers, where words are tagged best",
                                 encoder->blocks)
                   : "the last that a head can read, where documents are labelled best");
  }

  void choose_tagging() {
    // Without a recipe, a head from other software continues to tag words.
    const bool may_be_foreign = config_.training.recipe == 0 && !config_.adapter.start.empty();
    if (!has_tags() || is_derived("task.tagging") || may_be_foreign) return;
    set("task.tagging", config_.task.tagging, task::Tagging::mentions,
        "whole mentions are learned better than the tags of single words");
  }

  bool has_many_patients() const { return signal() >= phases().standard_lora_from; }

  bool lora_pays() const {
    const Effort chosen = config_.training.effort;
    // LoRA would change the features under outputs that nobody trains.
    if (!task::unannotated_values(config_.annotated_anywhere(), config_.task).empty() &&
        !config_.adapter.start.empty())
      return false;
    if (!federation::is_private(config_.privacy))
      return has_tags() || chosen == Effort::thorough || patients() >= noiseless_label_lora_from;
    if (chosen == Effort::thorough) return signal() == 0 || signal() >= phases().thorough_lora_from;
    return chosen == Effort::standard && has_many_patients();
  }

  double lora_steps_with_noise() const {
    if (!has_many_patients()) return noisy_lora_steps;
    if (config_.training.effort == Effort::thorough) return 3 * noisy_lora_steps;
    return phases().standard_lora_steps;
  }

  double head_steps_with_noise() const {
    const bool takes_more = scores_mentions() && config_.training.effort == Effort::standard &&
                            signal() >= more_mention_steps_from;
    return (takes_more ? 2 : 1) * phases().head_steps.at(effort());
  }

  double largest_batch() const {
    if (!config_.trains_lora()) return largest_head_batch;
    return std::max(largest_lora_batch, scores_mentions() ? mention_lora_batch / study_gain() : 0);
  }

  void with_noise() {
    set("run.steps_per_round", config_.run.steps_per_round, 1U,
        "the hospitals' noise is averaged after every step");
    lora_pays() ? divide_rounds(phases().steps_before_lora, lora_steps_with_noise())
                : divide_rounds(head_steps_with_noise(), 0);
    sample(std::min(patients(), largest_batch()), "few large batches need the least noise");
    if (config_.trains_lora() && config_.adapter.start.empty()) {
      set("adapter.blocks", config_.adapter.blocks,
          fmt::format("last:{}", std::max(1U, config_.head.layer / 2)),
          "under noise, the lower layers cost time and gain nothing");
    }
  }

  void without_noise() {
    const double batch = std::min(noiseless_lora_batch, patients());
    const double steps =
        noiseless_epochs.at(effort()) * std::min(patients(), most_noiseless_patients) / batch;
    const std::uint32_t per_round =
        whole_above((lora_pays() ? std::max(steps, least_noiseless_steps) : noiseless_head_steps) /
                    noiseless_rounds);
    set("run.steps_per_round", config_.run.steps_per_round, per_round,
        fmt::format("the last phase gets {} rounds", noiseless_rounds));
    const double last_steps = per_round * noiseless_rounds;
    lora_pays() ? divide_rounds(std::max(last_steps / 4, least_noiseless_steps), last_steps)
                : divide_rounds(last_steps, 0);
    if (config_.trains_lora()) return sample(batch, "without noise, small batches learn faster");
    sample(std::min(patients(), largest_head_batch), "steps on stored features cost little");
  }

  /// If the file gives run.rounds, the phases keep their shares of them.
  void divide_rounds(double head_steps, double lora_steps) {
    federation::RunConfig& run = config_.run;
    const char* name = to_string(config_.training.effort);
    const double head_rounds = is_open("run.rounds")
                                   ? head_steps / run.steps_per_round
                                   : run.rounds * head_steps / (head_steps + lora_steps);
    set("head.rounds", config_.head.rounds, whole_above(head_rounds),
        "these train only the head, on features that are computed once");
    const std::uint32_t lora_rounds = whole_above(lora_steps / run.steps_per_round);
    set("run.rounds", run.rounds, std::max(1U, config_.head.rounds + lora_rounds),
        lora_rounds == 0 ? fmt::format("those of the head, for the effort {}", name)
                         : fmt::format("those of the head and {} of LoRA, for the effort {}",
                                       lora_rounds, name));
  }
};

}  // namespace

std::uint32_t deepest_layer_for(const task::TaskConfig& task, const model::ModelConfig& encoder) {
  using Kind = model::HeadShape::Kind;
  const Kind kind = task::head_layout(task).has_tags() ? Kind::tags : Kind::one_label;
  return static_cast<std::uint32_t>(model::deepest_head_layer(encoder, kind));
}

void apply_head_recipe(const Document& document, const model::ModelConfig& encoder,
                       federation::FederationConfig& config) {
  HeadRecipe{document, config}.apply(encoder);
}

double head_step_size(const federation::FederationConfig& config, std::size_t hospitals) {
  if (const auto step = name_step_size(config, hospitals)) return *step;
  const federation::PrivacyConfig& privacy = config.privacy;
  const task::HeadLayout layout = task::head_layout(config.task);
  const double patients = privacy.expected_lot / privacy.sampling_rate;
  const double label_path =
      label_path_factor * patients * static_cast<double>(hospitals * layout.values * layout.values);
  const double tag_path = layout.scores_mentions() ? longest_mention_path : longest_path;
  const double longest =
      layout.has_tags() ? tag_path : std::clamp(label_path, shortest_label_path, longest_path);
  // A run of fewer steps would overshoot if it tried to cover the whole path.
  const double steps =
      std::max(label_phases.head_steps.front(), static_cast<double>(config.head_steps()));
  const double remaining_noise = step_noise(config, hospitals) / std::sqrt(steps);
  const double path = 1 / std::hypot(1 / longest, remaining_noise / path_times_remaining_noise);
  const double batch =
      privacy.expected_lot * (config.shares_noise() ? static_cast<double>(hospitals) : 1);
  const double largest = layout.scores_mentions() ? largest_mention_step : largest_head_step;
  const double share = config.privacy.keeps_start ? path_share_from_study : 1;
  return std::min({largest, largest_step_per_patient * batch, share * path / steps});
}

LoraRules encoder_lora_rules(const task::TaskConfig& task) {
  return {.clip = task::head_layout(task).has_tags() ? 10.0 : 1.0,
          .clip_reason = "wrong answers all weigh the same, and nearly right ones less",
          .step_share = 1,
          .rank = 32};
}

}  // namespace hippocrypt::app
