#include "app/config/recipe.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "model/files/half.hpp"
#include "model/files/model_sample.hpp"
#include "model/files/open_weights.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::app {
namespace {

using federation::AdapterMode;
using federation::FederationConfig;

constexpr const char* learning_rate_key = "training.learning_rate";

/// What an effort allows each hospital.
struct EffortRule {
  std::uint32_t rounds;
  double batch;        ///< patients in a step
  double most_epochs;  ///< at a small hospital, whose batches are then smaller
};
constexpr std::array effort_rules{EffortRule{16, 64, 2}, EffortRule{24, 125, 6},
                                  EffortRule{40, 200, 16}};

constexpr double noiseless_batch = 8;
/// From here on, extraction is limited by the number of steps rather than by the noise.
constexpr double patients_times_epsilon_for_more_steps = 12'000;

/// The step size for clipped gradients of length 1 on the reference adapter, where noise is
/// negligible, and the step noise at which the best one is smaller by the root of 2.
constexpr double largest_step_size = 8.5, limiting_noise = 0.008;
/// The reference is rank 8 on all matrices of SmolLM2-135M.
constexpr double reference_factors = 8 * 7 * 30, reference_width = 576, reference_scale = 0.16;
/// Stands in for a model without weights. It is at the low end, where no run diverges.
constexpr double assumed_weight_scale = 0.02;
/// The usual length of a batch's mean gradient, as a share of the clipping norm.
constexpr double mean_gradient_length = 0.3;

/// Keeps few digits, so that a value reads well and is the same on every machine.
double with_digits(double value, int digits) {
  const std::string text = fmt::format("{:.{}g}", value, digits);
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

class Recipe {
 public:
  Recipe(const Document& document, FederationConfig& config)
      : document_{document},
        config_{config},
        effort_{effort_rules.at(static_cast<std::size_t>(config.training.effort))},
        patients_{static_cast<double>(config.privacy.patients)},
        batch_{std::min(effort_.batch, effort_.most_epochs * patients_ / effort_.rounds)} {}

  void apply() {
    federation::is_private(config_.privacy) ? with_noise() : without_noise();
    set("training.schedule", config_.training.schedule, federation::ScheduleKind::linear,
        "small last steps average out the errors of earlier ones");
    if (config_.training.schedule != federation::ScheduleKind::constant) {
      set("training.final_learning_rate", config_.training.final_learning_rate, 0.1,
          "the last step is paid for, so it still counts");
    }
    if (type_of(config_.task).has_key("answer")) {
      set("task.answer", config_.task.answer, task::AnswerFormat::lines,
          "a model learns to copy values into lines faster than into JSON");
    }
  }

 private:
  void with_noise() {
    const task::RecipeValues& values = type_of(config_.task).recipe;
    if (values.gains_from_more_steps &&
        patients_ * config_.privacy.epsilon >= patients_times_epsilon_for_more_steps) {
      effort_.rounds *= 2;
      batch_ /= 2;
    }
    take_steps(1, "the hospitals' noise is averaged after every step");
    sample(batch_, "few large batches need the least noise");
    set("privacy.clip", config_.privacy.clip, values.clip, values.clip_reason);
    set("adapter.mode", config_.adapter.mode, AdapterMode::ffa,
        "noise enters one factor only, and the hospitals' mean is exact");
    set("adapter.rank", config_.adapter.rank, 8U, "on all seven targets; more gains nothing");
    if (config_.training.optimizer == federation::OptimizerKind::adamw) {
      set("training.beta1", config_.training.beta1, 0.6, "a short run needs a short memory");
    }
    warm_up(3, "the first gradients agree so much that full steps would overshoot");
    // The noise of Adam's steps would swamp a trained factor A.
    if (config_.adapter.mode != AdapterMode::ffa) return;
    if (document_.find(learning_rate_key) != nullptr) return;
    settle_weight_scale();
    config_.derived.push_back({learning_rate_key, "", ""});  // fit_learning_rate fills it in.
  }

  /// The file's value holds for every copy of its model, so that all parties have the same.
  void settle_weight_scale() {
    constexpr double most_difference = 1.5;
    double& scale = config_.model.weight_scale;
    const std::optional<double> found = measure_weight_scale(config_.model.path.string());
    const double own = found.value_or(scale > 0 ? scale : assumed_weight_scale);
    if (own < most_difference * scale && scale < most_difference * own) return;
    const char* reason =
        scale > 0 ? "measured, as the file's value is of another model" : "measured";
    scale = own;
    config_.derived.push_back({"model.weight_scale", fmt::format("{}", scale),
                               found ? reason : "assumed, as the model's files have no matrices"});
  }

  void without_noise() {
    const double batch = std::min(noiseless_batch, patients_);
    take_steps(static_cast<std::uint32_t>(std::ceil(batch_ / batch)),
               "as much computing as with noise, in smaller steps");
    sample(batch, "without noise, small batches learn faster");
    set("adapter.mode", config_.adapter.mode, AdapterMode::lora,
        "without noise, training both factors pays");
    set("adapter.rank", config_.adapter.rank, 16U, "on all seven targets");
    set("adapter.alpha", config_.adapter.alpha, 2.0 * config_.adapter.rank, "twice the rank");
    warm_up(10, "Adam's first steps are its least certain");
  }

  /// If the file has longer rounds, there are fewer of them.
  void take_steps(std::uint32_t per_round, const char* reason) {
    federation::RunConfig& run = config_.run;
    set("run.steps_per_round", run.steps_per_round, per_round, reason);
    const std::uint32_t steps = effort_.rounds * per_round;
    set("run.rounds", run.rounds, (steps + run.steps_per_round - 1) / run.steps_per_round,
        fmt::format("{} steps, for the effort {}", steps, to_string(config_.training.effort)));
  }

  void warm_up(std::uint64_t most, const char* reason) {
    const std::uint64_t steps = std::uint64_t{config_.run.rounds} * config_.run.steps_per_round;
    set("training.warmup_steps", config_.training.warmup_steps,
        static_cast<std::uint32_t>(std::min(most, steps / 4)), reason);
  }

  void sample(double batch, const char* reason) {
    set("privacy.sampling_rate", config_.privacy.sampling_rate, with_digits(batch / patients_, 3),
        fmt::format("batches of {:.3g} patients; {}", batch, reason));
  }

  template <class Value>
  void set(const char* key, Value& setting, Value value, std::string reason) {
    if (document_.find(key) != nullptr) return;
    setting = value;
    std::string text;
    if constexpr (std::is_enum_v<Value>) {
      text = to_string(value);
    } else {
      text = fmt::format("{}", value);
    }
    config_.derived.push_back({key, std::move(text), std::move(reason)});
  }

  const Document& document_;
  FederationConfig& config_;
  EffortRule effort_;
  double patients_, batch_;
};

struct AdapterSize {
  double factors = 0;  ///< rank times adapted matrices
  double values = 0;   ///< of all B
};

AdapterSize adapter_size(const federation::AdapterConfig& adapter,
                         const model::ModelConfig& shape) {
  const std::size_t rows = (shape->blocks - adapter.first_block(shape->blocks)) * adapter.rank;
  AdapterSize size;
  for (const std::string& name : adapter.targets) {
    const auto target = model::lora_target_named(shape->modules(), name);
    if (!target) continue;  // The model has changed, which the run reports.
    size.factors += static_cast<double>(rows);
    size.values += static_cast<double>(rows * model::lora_target_shape(shape, *target).out);
  }
  return size;
}

}  // namespace

Status apply_recipe(const Document& document, FederationConfig& config) {
  if (document.find("training.effort") != nullptr && config.training.recipe == 0) {
    if (document.find("training.recipe") != nullptr) {
      return document.problem("training.effort",
                              "has no effect with training.recipe = 0; leave one of the two out");
    }
    config.training.recipe = 1;
  }
  if (config.training.recipe == 0) return {};
  if (config.privacy.patients == 0) {
    return document.problem_at_first(
        {"training.recipe", "training.effort"},
        "the recipe derives the batch size from privacy.patients; set that to an upper bound on "
        "the patients per hospital, such as 500");
  }
  Recipe{document, config}.apply();
  return {};
}

std::optional<double> measure_weight_scale(const std::string& model) {
  std::vector<double> scales;
  for (const auto& [name, values] : model::sample_model(model, model::Sampled::weights).weights) {
    if (name == "embedding" || name == "norm") continue;
    double squares = 0;
    for (const std::uint16_t bits : values.bfloat16) {
      const double value = model::bfloat16_to_float(bits);
      squares += value * value;
    }
    const double scale = std::sqrt(squares / static_cast<double>(values.bfloat16.size()));
    if (std::isnormal(scale)) scales.push_back(scale);
  }
  if (scales.empty()) return std::nullopt;
  std::ranges::sort(scales);
  return with_digits(scales[scales.size() / 2], 2);
}

double step_noise(const FederationConfig& config, std::size_t hospitals) {
  const federation::PrivacyConfig& privacy = config.privacy;
  return privacy.noise_multiplier / privacy.expected_lot /
         std::sqrt(static_cast<double>(hospitals));
}

void fit_learning_rate(FederationConfig& config, std::size_t hospitals) {
  const auto row =
      std::ranges::find(config.derived, learning_rate_key, &federation::DerivedSetting::key);
  if (row == config.derived.end()) return;
  const auto shape = model::open_config(config.model.path.string());
  if (!shape) return;  // Whoever opens the model says what is wrong with it.
  const AdapterSize size = adapter_size(config.adapter, *shape);
  const double noise = step_noise(config, hospitals) / limiting_noise;
  // A step changes the model more if the adapter is large, or the matrices' rows are short.
  const double row_length = config.model.weight_scale / reference_scale *
                            std::sqrt(static_cast<double>((*shape)->hidden) / reference_width);
  const double step_size = largest_step_size * type_of(config.task).recipe.step_share * row_length *
                           std::sqrt(reference_factors / size.factors / (1 + noise * noise));
  // Adam divides by the size of a hospital's gradient values, which are mostly noise.
  const double own_noise = step_noise(config, 1);
  const double value_size =
      std::sqrt(own_noise * own_noise + mean_gradient_length * mean_gradient_length / size.values);
  const bool is_adam = config.training.optimizer == federation::OptimizerKind::adamw;
  const double rate = step_size * (is_adam ? value_size : 1 / config.privacy.clip) *
                      config.adapter.rank / config.adapter.alpha;
  config.training.learning_rate = with_digits(rate, 2);
  row->value = fmt::format("{}", config.training.learning_rate);
  row->reason = fmt::format("fits the noise of {} hospital{}, the adapter's size and the weights",
                            hospitals, hospitals == 1 ? "" : "s");
}

}  // namespace hippocrypt::app
