#include "app/settings/setting_effects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/settings/recipe.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/training_size.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::StrategyKind;

/// Adam moves each value by about the learning rate in a step.
constexpr double least_adam_rate = 1e-7, most_adam_rate = 0.3;
/// Adam's constant should be below the values of a gradient, which are far smaller than this.
constexpr double most_adam_epsilon = 0.01;
constexpr double most_clip_factor = 30;
/// The steps are whole numbers, so they may miss the epochs by this share.
constexpr double epoch_tolerance = 0.2;

class EffectCheck {
 public:
  EffectCheck(const Document& document, const FederationConfig& config)
      : document_{document}, config_{config} {}

  std::vector<Notice> run() {
    ignored_by_rounds();
    ignored_by_privacy();
    const federation::Stage last = federation::Parts{config_}.last_stage();
    if (!last.passes_model()) ignored_by_stored_rows();
    check_batch_and_epochs();
    if (last.passes_model()) {
      check_lora_values();
    } else if (last.learning_rate == 0) {
      cannot_learn(last.rate_key, "changes no weight; leave it out");
    }
    return std::move(warnings_);
  }

 private:
  bool is_written(std::string_view key) const { return document_.find(key) != nullptr; }

  /// Warns of those of `keys`, which are separated by spaces, that the file gives.
  void ignored(std::string_view keys, const std::string& reason) {
    std::vector<std::string> written;
    while (!keys.empty()) {
      if (const std::string_view key = cut_at(keys, ' '); is_written(key))
        written.emplace_back(key);
    }
    if (written.empty()) return;
    warnings_.push_back(Notice::warning(
        "no_effect", fmt::format("{} {} no effect, because {}", word_list(written, "and"),
                                 written.size() == 1 ? "has" : "have", reason)));
  }

  void cannot_learn(const char* key, const std::string& sentence) {
    if (!is_written(key)) return;
    warnings_.push_back(Notice::warning(
        "cannot_learn",
        fmt::format("{} = {} {}", key, value_text(*document_.find(key)), sentence)));
  }

  void ignored_by_rounds() {
    const StrategyKind strategy = config_.aggregation.strategy;
    const std::string name = config_.aggregation.strategy_name();
    if (strategy == StrategyKind::fedprox && config_.run.steps_per_round == 1) {
      ignored("aggregation.strategy aggregation.proximal",
              name +
                  " corrects only the later steps of a round, and a round has one step; set "
                  "run.steps_per_round above 1");
    } else if (strategy == StrategyKind::fedprox && config_.aggregation.proximal == 0) {
      ignored("aggregation.strategy",
              "fedprox with aggregation.proximal = 0 is fedavg; raise that weight");
    } else if (strategy == StrategyKind::median && config_.hospitals.size() < 3) {
      ignored("aggregation.strategy",
              "the median of fewer than three hospitals is their mean; use fedavg");
    }
    if (!config_.secagg.enabled) {
      ignored(
          "secagg.threshold secagg.colluders secagg.min_contributors secagg.neighbours "
          "secagg.value_bits secagg.range",
          "secagg.enabled is false");
    }
    ignored("arm compare", "only `hippocrypt compare` runs the arms of a file");
  }

  void ignored_by_privacy() {
    if (config_.privacy.is_internal) {
      ignored("privacy.dp_forward evaluation.epsilon",
              "an internal run adds no noise, and measures its held-out notes exactly");
    }
    if (!is_private(config_.privacy) && !config_.evaluation.is_enabled()) {
      ignored("evaluation.clip evaluation.before",
              "a run without noise measures its held-out loss exactly");
    }
    if (is_private(config_.privacy) && is_written("privacy.noise_multiplier") &&
        is_written("privacy.budget")) {
      ignored("privacy.epsilon",
              "privacy.noise_multiplier and privacy.budget are given too; leave the noise "
              "multiplier out to derive it");
    }
    if (!federation::Parts{config_}.readout().generates)
      ignored("training.notes", "the batches of an encoder sample whole patients");
  }

  void ignored_by_stored_rows() {
    ignored(
        "training.warmup_steps training.final_learning_rate training.beta1 training.beta2 "
        "training.epsilon training.momentum training.weight_decay training.full_weight_loss",
        "this run trains no LoRA; set head.rounds below run.rounds to train that too");
  }

  void check_batch_and_epochs() {
    const auto size = federation::TrainingSize::of(config_);
    if (!size) return;
    const double lot = config_.privacy.expected_lot, epochs = config_.training.epochs;
    if (is_written("privacy.expected_lot") && !is_written("privacy.sampling_rate") &&
        std::abs(lot - size->batch_size) > 0.05 * lot) {
      warnings_.push_back(Notice::warning(
          "batch_size",
          fmt::format("privacy.expected_lot = {:g} only divides the gradients, and the batch size "
                      "stays {:.3g}; set training.batch_size instead",
                      lot, size->batch_size)));
    }
    if (epochs > 0 && std::abs(size->epochs - epochs) > epoch_tolerance * epochs) {
      warnings_.push_back(Notice::warning(
          "no_effect",
          fmt::format("training.epochs is {:g}, but whole rounds and steps give {}; use fewer or "
                      "shorter rounds, or a smaller training.batch_size",
                      epochs, federation::epochs_text(size->epochs))));
    }
  }

  void check_lora_values() {
    const federation::TrainingConfig& training = config_.training;
    const bool is_adam = training.optimizer == federation::OptimizerKind::adamw;
    const double rate = training.learning_rate;
    if (rate == 0 || (is_adam && (rate < least_adam_rate || rate > most_adam_rate))) {
      cannot_learn("training.learning_rate",
                   fmt::format("is too {} to learn anything; leave it out, or try 0.001",
                               rate < least_adam_rate ? "small" : "large"));
    }
    if (training.epsilon > most_adam_epsilon) {
      cannot_learn("training.epsilon",
                   "is Adam's constant, and so large that it stops the learning; the privacy "
                   "budget is privacy.epsilon");
    }
    if (rate * training.weight_decay >= 1) {
      cannot_learn("training.weight_decay", "erases the adapter in every step; try 0.01");
    }
    // The default of 1 counts as usual, although the recipe takes less.
    const double clip = std::max(usual_clip(config_), 1.0);
    if (is_private(config_.privacy) && config_.privacy.clip > most_clip_factor * clip &&
        config_.privacy.clipping != federation::Clipping::adaptive) {
      cannot_learn("privacy.clip",
                   fmt::format("is far above the usual norm of a gradient, and the noise grows "
                               "with it; try {:g}",
                               usual_clip(config_)));
    }
  }

  const Document& document_;
  const FederationConfig& config_;
  std::vector<Notice> warnings_;
};

}  // namespace

std::vector<Notice> effect_warnings(const Document& document, const FederationConfig& config) {
  if (config.evaluation.only) return {};
  return EffectCheck{document, config}.run();
}

}  // namespace hippocrypt::app
