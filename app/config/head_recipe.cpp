#include "app/config/head_recipe.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "app/config/open_settings.hpp"
#include "model/lora/lora_config.hpp"
#include "task/config/head_outputs.hpp"

namespace hippocrypt::app {
namespace {

struct HeadEffort {
  std::uint32_t head_steps, lora_steps;  ///< with noise
  double noiseless_epochs;
};
constexpr std::array head_efforts{HeadEffort{30, 0, 1}, HeadEffort{30, 0, 3},
                                  HeadEffort{24, 24, 6}};

/// These bound the patients in a step, without and with a LoRA phase.
constexpr double largest_head_batch = 4000, largest_lora_batch = 250;
constexpr double noiseless_head_batch = 16, most_noiseless_patients = 10'000;
constexpr std::uint32_t noiseless_rounds = 20;
/// The head's step size where noise is negligible, and the step noise at which the best one is
/// smaller by the root of 2.
constexpr double largest_head_step = 600, limiting_head_noise = 0.0006;
constexpr std::size_t tag_window = 126, label_window = 254;
/// A head's biases make up for the mean of the hidden states, so they far exceed LoRA's values.
constexpr double head_value_range = 1024;

std::uint32_t whole_above(double value) { return static_cast<std::uint32_t>(std::ceil(value)); }

class HeadRecipe : OpenSettings {
 public:
  using OpenSettings::OpenSettings;

  void apply(const model::ModelConfig& encoder) {
    const auto layers = static_cast<std::uint32_t>(encoder->blocks);
    set("head.layer", config_.head.layer,
        std::max(1U, std::min((2 * layers + 2) / 3, deepest_layer_for(config_.task, encoder))),
        fmt::format("two thirds of {} layers; the last ones are fitted to pretraining", layers));
    if (config_.training.recipe == 0) {
      set("head.rounds", config_.head.rounds, config_.run.rounds, "all, without a recipe");
    } else {
      federation::is_private(config_.privacy) ? with_noise() : without_noise();
    }
    fit_later("head.learning_rate");
    if (config_.masks_sums()) {
      set("secagg.range", config_.secagg.range, head_value_range, "holds the values of a head");
    }
  }

 private:
  const HeadEffort& effort() const {
    return head_efforts.at(static_cast<std::size_t>(config_.training.effort));
  }
  double patients() const { return static_cast<double>(config_.privacy.patients); }

  void with_noise() {
    set("run.steps_per_round", config_.run.steps_per_round, 1U,
        "the hospitals' noise is averaged after every step");
    divide_rounds(effort().head_steps, effort().lora_steps);
    sample(std::min(patients(), config_.trains_lora() ? largest_lora_batch : largest_head_batch),
           "few large batches need the least noise");
  }

  void without_noise() {
    const double batch = std::min(noiseless_head_batch, patients());
    const double steps =
        effort().noiseless_epochs * std::min(patients(), most_noiseless_patients) / batch;
    const std::uint32_t per_round = whole_above(steps / noiseless_rounds);
    set("run.steps_per_round", config_.run.steps_per_round, per_round,
        fmt::format("LoRA gets {} rounds", noiseless_rounds));
    divide_rounds(per_round * noiseless_rounds / 4, per_round * noiseless_rounds);
    sample(batch, "without noise, small batches learn faster");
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

std::size_t head_window(const task::TaskConfig& task) {
  return task::head_layout(task).has_tags() ? tag_window : label_window;
}

void apply_head_recipe(const Document& document, const model::ModelConfig& encoder,
                       federation::FederationConfig& config) {
  HeadRecipe{document, config}.apply(encoder);
}

double head_step_size(const federation::FederationConfig& config, double noise) {
  const double batch_share = std::min(1.0, config.privacy.expected_lot / 250);
  return largest_head_step * std::min(batch_share, 1 / std::hypot(1, noise / limiting_head_noise));
}

LoraRules encoder_lora_rules() {
  return {0.5, "wrong answers all weigh the same, and nearly right ones less", 1};
}

}  // namespace hippocrypt::app
