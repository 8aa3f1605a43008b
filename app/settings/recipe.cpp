#include "app/settings/recipe.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "app/settings/epoch_settings.hpp"
#include "app/settings/factor_setting.hpp"
#include "app/settings/head_recipe.hpp"
#include "app/settings/model_scales.hpp"
#include "app/settings/open_settings.hpp"
#include "app/settings/output_recipe.hpp"
#include "app/settings/validation_recipe.hpp"
#include "federation/common/stored_settings.hpp"
#include "model/files/open_weights.hpp"
#include "model/lora/lora_config.hpp"
#include "task/config/head_outputs.hpp"

namespace hippocrypt::app {
namespace {

using federation::AdapterMode;
using federation::FederationConfig;

constexpr const char* learning_rate_key = "training.learning_rate";

/// What an effort allows each hospital.
struct EffortRule {
  std::uint32_t rounds;
  double batch;         ///< patients in a step
  double most_epochs;   ///< at a small hospital, whose batches are then smaller
  double least_epochs;  ///< at a large hospital, which then takes more rounds
  double least_noiseless_epochs;
};
constexpr std::array effort_rules{EffortRule{16, 64, 2, 0, 1}, EffortRule{24, 125, 6, 1, 2},
                                  EffortRule{40, 200, 16, 3, 4}};
/// More patients multiply the rounds by at most this.
constexpr double most_round_growth = 4;

/// A step on kept hidden states computes about a quarter of the layers, and asks no server.
constexpr std::uint32_t steps_on_kept_states = 3;
/// An answer with this loss has a probability of 5 %.
constexpr double full_weight_loss = 3;

constexpr double noiseless_batch = 8;
/// From here on, extraction is limited by the number of steps rather than by the noise.
constexpr double patients_times_epsilon_for_more_steps = 12'000;

/// The step size for clipped gradients of length 1 on the reference adapter, where noise is
/// negligible, and the step noise at which the best one is smaller by the root of 2.
constexpr double largest_step_size = 8.5, limiting_noise = 0.008;
/// The reference is rank 8 on all matrices of SmolLM2-135M.
constexpr double reference_factors = 8 * 7 * 30, reference_width = 576, reference_scale = 0.16;
/// The usual length of a batch's mean gradient, as a share of the clipping norm.
constexpr double mean_gradient_length = 0.3;

/// A measured factor A has this step size where noise is negligible. Otherwise, all steps together
/// may add this much noise to a value of B.
constexpr double largest_whitened_step = 12, most_whitened_noise = 0.28;

LoraRules lora_rules(const FederationConfig& config) {
  if (config.has_head()) return encoder_lora_rules(config.task);
  const task::RecipeValues& values = type_of(config.task).recipe;
  return {values.clip, values.clip_reason, values.step_share};
}

/// Derives the steps and the batch of a decoder, which generates its answers.
class DecoderRecipe : OpenSettings {
 public:
  DecoderRecipe(const Document& document, FederationConfig& config)
      : OpenSettings{document, config},
        effort_{effort_rules.at(static_cast<std::size_t>(config.training.effort))},
        patients_{static_cast<double>(config.sampled_units())},
        batch_{std::min(effort_.batch, effort_.most_epochs * patients_ / effort_.rounds)} {}

  void apply() {
    federation::is_private(config_.privacy) ? with_noise() : without_noise();
    if (type_of(config_.task).has_key("answer")) {
      set("task.answer", config_.task.answer, task::AnswerFormat::lines,
          "a model learns to copy values into lines faster than into JSON");
    }
  }

 private:
  void with_noise() {
    const task::RecipeValues& values = type_of(config_.task).recipe;
    if (values.weighs_answers) {
      set("training.full_weight_loss", config_.training.full_weight_loss, full_weight_loss,
          "a frequent answer counts less once it is learned");
    }
    if (trains_on_kept_states(config_)) {
      effort_.rounds *= steps_on_kept_states;
    } else if (values.gains_from_more_steps &&
               patients_ * config_.privacy.epsilon >= patients_times_epsilon_for_more_steps) {
      effort_.rounds *= 2;
      batch_ /= 2;
    }
    if (type_of(config_.task).has_free_answers) {
      reach_more_patients();
      if (!config_.dp_forward && config_.task.answer_values->empty()) {
        set("adapter.sentence_selector", config_.adapter.sentence_selector, true,
            "it finds the sentences that a stock answer leaves out");
      }
    }
    take_steps(1, "the hospitals' noise is averaged after every step");
    sample(batch_, "few large batches need the least noise");
  }

  void reach_more_patients() {
    const double usual = effort_.rounds;
    const double needed = std::ceil(effort_.least_epochs * patients_ / batch_);
    effort_.rounds =
        static_cast<std::uint32_t>(std::clamp(needed, usual, most_round_growth * usual));
  }

  void without_noise() {
    const double batch = std::min(noiseless_batch, patients_);
    const double for_epochs = effort_.least_noiseless_epochs * patients_ / effort_.rounds;
    const bool counts_epochs = for_epochs > batch_;
    take_steps(static_cast<std::uint32_t>(std::ceil((counts_epochs ? for_epochs : batch_) / batch)),
               counts_epochs ? "the effort's epochs over all notes"
                             : "as much computing as with noise, in smaller steps");
    sample(batch, "without noise, small batches learn faster");
  }

  /// If the file has longer rounds, there are fewer of them.
  void take_steps(std::uint32_t per_round, const char* reason) {
    if (config_.trains_output()) return;  // The file has given the rounds of both.
    federation::RunConfig& run = config_.run;
    set("run.steps_per_round", run.steps_per_round, per_round, reason);
    const std::uint64_t steps = std::uint64_t{effort_.rounds} * per_round;
    set("run.rounds", run.rounds,
        static_cast<std::uint32_t>((steps + run.steps_per_round - 1) / run.steps_per_round),
        fmt::format("{} steps, for the effort {}", steps, to_string(config_.training.effort)));
  }

  EffortRule effort_;
  double patients_, batch_;
};

/// Derives the adapter and its optimizer for the steps that train LoRA.
class LoraRecipe : OpenSettings {
 public:
  using OpenSettings::OpenSettings;

  void apply() {
    federation::is_private(config_.privacy) ? with_noise() : without_noise();
    set("training.schedule", config_.training.schedule, federation::ScheduleKind::linear,
        "small last steps average out the errors of earlier ones");
    if (config_.training.schedule != federation::ScheduleKind::constant) {
      set("training.final_learning_rate", config_.training.final_learning_rate, 0.1,
          "the last step is paid for, so it still counts");
    }
    settle_model_scales(config_);
    if (fits_rate()) fit_later(learning_rate_key);
  }

 private:
  /// The noise of Adam's steps would swamp a trained factor A.
  bool fits_rate() const {
    return federation::is_private(config_.privacy) && config_.adapter.mode == AdapterMode::ffa &&
           is_open(learning_rate_key);
  }

  /// No matrix of an encoder takes a rank above its inputs.
  std::uint32_t largest_rank() const {
    const auto shape = model::open_config(config_.model.path.string());
    if (!shape || !config_.has_head()) return federation::left_open;
    return static_cast<std::uint32_t>(std::min((*shape)->hidden, (*shape)->ffn));
  }

  void with_noise() {
    const LoraRules values = lora_rules(config_);
    set("privacy.clip", config_.privacy.clip, values.clip, values.clip_reason);
    set("adapter.mode", config_.adapter.mode, AdapterMode::ffa,
        "noise enters one factor only, and the hospitals' mean is exact");
    if (config_.adapter.frozen_factor->empty()) {
      set("adapter.rank", config_.adapter.rank, std::min(values.rank, largest_rank()),
          "on all targets; more gains little");
    } else {
      set("adapter.rank", config_.adapter.rank, config_.adapter.rank,
          "that of adapter.frozen_factor");
      set("adapter.alpha", config_.adapter.alpha, 2.0 * config_.adapter.rank, "twice the rank");
    }
    if (config_.has_head())
      set("adapter.alpha", config_.adapter.alpha, 1.0 * config_.adapter.rank, "the rank");
    if (config_.training.optimizer == federation::OptimizerKind::adamw) {
      set("training.beta1", config_.training.beta1, 0.6, "a short run needs a short memory");
    }
    warm_up(3, "the first gradients agree so much that full steps would overshoot");
  }

  void without_noise() {
    set("adapter.mode", config_.adapter.mode, AdapterMode::lora,
        "without noise, training both factors pays");
    set("adapter.rank", config_.adapter.rank, config_.has_head() ? 8U : 16U, "on all targets");
    if (config_.has_head()) {
      set(learning_rate_key, config_.training.learning_rate, 0.002, "suits a short run of LoRA");
    }
    set("adapter.alpha", config_.adapter.alpha, 2.0 * config_.adapter.rank, "twice the rank");
    warm_up(10, "Adam's first steps are its least certain");
  }

  void warm_up(std::uint64_t most, const char* reason) {
    set("training.warmup_steps", config_.training.warmup_steps,
        static_cast<std::uint32_t>(std::min(most, config_.lora_steps() / 4)), reason);
  }
};

struct AdapterSize {
  double factors = 0;  ///< rank times adapted matrices
  double values = 0;   ///< of all B
};

AdapterSize adapter_size(const FederationConfig& config, const model::ModelConfig& shape) {
  const federation::AdapterConfig& adapter = config.adapter;
  const std::size_t layers = config.layers_used(shape->blocks);
  const std::size_t rows = (layers - adapter.first_block(layers)) * adapter.rank;
  AdapterSize size;
  for (const std::string& name : adapter.targets) {
    const auto target = model::lora_target_named(shape->modules(), name);
    if (!target) continue;  // The model has changed, which the run reports.
    size.factors += static_cast<double>(rows);
    size.values += static_cast<double>(rows * model::lora_target_shape(shape, *target).out);
  }
  return size;
}

/// A measured factor gives public gradients the length 1, so the model's size plays no part.
double measured_factor_step(const FederationConfig& config, std::size_t hospitals) {
  const double noise =
      step_noise(config, hospitals) * std::sqrt(static_cast<double>(config.lora_steps()));
  return 1 / std::hypot(1 / largest_whitened_step, noise / most_whitened_noise);
}

double random_factor_step(const FederationConfig& config, const model::ModelConfig& shape,
                          const AdapterSize& size, std::size_t hospitals) {
  const double noise = step_noise(config, hospitals) / limiting_noise;
  // A step changes the model more if the adapter is large, or the matrices' rows are short.
  const double row_length = config.model.weight_scale / reference_scale *
                            std::sqrt(static_cast<double>(shape->hidden) / reference_width);
  const double step_size = largest_step_size * lora_rules(config).step_share * row_length *
                           std::sqrt(reference_factors / size.factors / (1 + noise * noise));
  if (!trains_on_kept_states(config)) return step_size;
  // Further steps must not add more noise in all than the effort's usual steps do.
  const double usual = usual_rounds(config.training.effort);
  return step_size / std::sqrt(std::max(1.0, static_cast<double>(config.lora_steps()) / usual));
}

double lora_learning_rate(const FederationConfig& config, const model::ModelConfig& shape,
                          std::size_t hospitals) {
  const AdapterSize size = adapter_size(config, shape);
  const double step_size = config.adapter.frozen_factor->empty()
                               ? random_factor_step(config, shape, size, hospitals)
                               : measured_factor_step(config, hospitals);
  // Adam divides by the size of the gradient values that it gets, which are mostly noise.
  const double own_noise = step_noise(config, config.shares_noise() ? hospitals : 1);
  const double value_size =
      std::sqrt(own_noise * own_noise + mean_gradient_length * mean_gradient_length / size.values);
  const bool is_adam = config.training.optimizer == federation::OptimizerKind::adamw;
  return step_size * (is_adam ? value_size : 1 / config.privacy.clip) * config.adapter.rank /
         config.adapter.alpha;
}

/// A patient's notes must be clipped together if the run has noise, and a head reads whole cases.
void settle_sampled_notes(FederationConfig& config) {
  if (config.training.notes == 0) return;
  if (!is_private(config.privacy) && !model::is_encoder(config.model.path.string())) return;
  config.training.notes = 0;
  config.derived.push_back(
      {"training.notes", "0", "with noise or an encoder, a batch samples whole patients"});
}

Status apply_rules(const Document& document, FederationConfig& config) {
  const auto shape = model::open_config(config.model.path.string());
  const bool has_head = shape && (*shape)->is_encoder() && task::takes_head(config.task);
  const bool has_recipe = config.training.recipe > 0;
  if (has_recipe && config.privacy.patients == 0) {
    return document.problem_at_first(
        {"training.recipe", "training.effort"},
        "the recipe derives the batch size from privacy.patients; set that to an upper bound on "
        "the patients per hospital, such as 500");
  }
  settle_frozen_factor(document, config);
  if (has_head) {
    apply_head_recipe(document, *shape, config);
  } else {
    apply_output_recipe(document, config);
    if (has_recipe && config.trains_lora()) DecoderRecipe{document, config}.apply();
  }
  if (has_recipe && config.trains_lora()) {
    LoraRecipe{document, config}.apply();
  } else {
    config.model.matrix_scales.clear();
  }
  if (has_recipe && !has_head) apply_validation_recipe(document, config);
  return {};
}

}  // namespace

Status apply_recipe(const Document& document, FederationConfig& config) {
  settle_sampled_notes(config);
  if (config.training.epochs == 0 && config.training.batch_size == 0)
    return apply_rules(document, config);
  FederationConfig usual = config;
  HIPPOCRYPT_TRY_VOID(apply_rules(document, usual));
  HIPPOCRYPT_TRY(const auto steps, derive_from_epochs(document, usual, config));
  // The rules then derive the rest as if the file had given these.
  Document completed = document;
  for (const federation::DerivedSetting& setting : steps)
    HIPPOCRYPT_TRY_VOID(completed.apply(setting.key + '=' + setting.value));
  return apply_rules(completed, config);
}

double usual_clip(const FederationConfig& config) { return lora_rules(config).clip; }

double step_noise(const FederationConfig& config, std::size_t hospitals) {
  const federation::PrivacyConfig& privacy = config.privacy;
  return config.noise_sharing().share_multiplier(privacy.noise_multiplier) / privacy.expected_lot /
         std::sqrt(static_cast<double>(hospitals));
}

std::uint32_t usual_rounds(federation::Effort effort) {
  return effort_rules.at(static_cast<std::size_t>(effort)).rounds;
}

void fit_learning_rate(FederationConfig& config, std::size_t hospitals) {
  const std::string reason =
      fmt::format("fits the noise of {} hospital{}", hospitals, hospitals == 1 ? "" : "s");
  for (federation::DerivedSetting& row : config.derived) {
    if (row.reason == federation::restored_reason) continue;
    const auto fit = [&](double& rate, double value, const char* further_reasons) {
      rate = with_digits(value, 2);
      row.value = fmt::format("{}", rate);
      row.reason = reason + further_reasons;
    };
    if (row.key == "head.learning_rate" && config.trains_output()) {
      fit(config.head.learning_rate, output_step_size(config, hospitals), " and the steps");
    } else if (row.key == "head.learning_rate") {
      fit(config.head.learning_rate, head_step_size(config, hospitals), ", the steps and the task");
    }
    const bool is_fixed = config.has_head() && !federation::is_private(config.privacy);
    if (row.key != learning_rate_key || is_fixed) continue;
    // Whoever opens the model says what is wrong with it.
    if (const auto shape = model::open_config(config.model.path.string())) {
      fit(config.training.learning_rate, lora_learning_rate(config, *shape, hospitals),
          config.adapter.frozen_factor->empty() ? ", the adapter's size and the weights"
                                                : " and the steps");
    }
  }
}

}  // namespace hippocrypt::app
