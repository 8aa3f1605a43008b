#include "app/settings/name_recipe.hpp"

#include <algorithm>
#include <cmath>

#include "app/settings/open_settings.hpp"
#include "app/settings/recipe.hpp"
#include "base/text_table.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/head_traits.hpp"
#include "task/config/name_layout.hpp"
#include "task/config/name_list.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::uint32_t name_steps = 40;
constexpr double largest_name_batch = 4000, largest_counting_batch = 10'000;
/// Selecting words pays from this product of patients and epsilon, and from more for each label.
constexpr double least_selection_signal = 2000, selection_signal_per_label = 120;
/// Counting words pays much sooner, except that fields with several values spread the gradient.
constexpr double least_counting_signal = 1500, least_multi_label_counting_signal = 16'000;
constexpr double largest_name_step = 20, name_step_times_noise = 0.025;
/// Many labels take larger steps. Together they leave noise of about 1 on each weight.
constexpr double noiseless_counting_step = 120, largest_counting_step = 600;
constexpr double counting_step_times_noise = 0.052;
/// With larger steps, a hospital's few patients would overwrite what a study has taught.
constexpr double own_model_step = 6;
/// With this noise on a step, a run from a start takes steps of half the size. Steps of the full
/// size leave more noise in the weights than a small run teaches.
constexpr double start_halving_noise = 0.002;
/// The larger the encoder's share, the smaller the steps that do best on development splits.
constexpr double encoder_curvature = 1.3;

class NameRecipe : OpenSettings {
 public:
  using OpenSettings::OpenSettings;

  void choose() {
    task::TaskConfig& task = config_.task;
    task.uses_encoder = task.labels.empty() || config_.model.path != model::no_encoder;
    if (!task.uses_encoder) {
      set("encryption.oracle", config_.encryption.oracle, federation::OracleKind::plain_int8,
          "without an encoder, a blind server has nothing to compute");
    }
    if (task.labels.empty() || is_derived("task.matching")) return;
    if (config_.training.recipe > 0 || !task.uses_encoder)
      set("task.matching", task.matching, task::newest_matching,
          "labels are learned from their names");
  }

  void apply() {
    federation::RunConfig& run = config_.run;
    const bool has_words_of_start = is_derived("task.selected_words");
    const bool pays = selection_pays();
    if (!has_words_of_start) {
      set("task.selected_words", config_.task.selected_words, pays,
          pays ? "the patients are enough to select words"
               : "selecting words would cost more than it gains");
    }
    // Words beyond those of a start are worth only a selection that costs nothing.
    const bool selects =
        has_words_of_start ? pays && !is_private(config_.privacy) : config_.task.selected_words;
    const std::uint32_t selection = selects ? selection_rounds() : 0;
    config_.head.selection_rounds = selection;
    if (config_.training.recipe == 0) return;
    set("run.steps_per_round", run.steps_per_round, 1U,
        "the hospitals' gradients are averaged after every step");
    // Blanks take a share of each gradient. A run that is large enough to select words can make up
    // for that with more steps.
    const bool has_more = selects && is_private(config_.privacy) && !counts_words(config_.task) &&
                          std::ranges::any_of(config_.task.labels, task::is_no_value);
    const std::uint32_t steps = has_more ? 2 * name_steps : name_steps;
    const std::uint32_t rounds = (steps + run.steps_per_round - 1) / run.steps_per_round;
    set("head.rounds", config_.head.rounds, is_open("run.rounds") ? selection + rounds : run.rounds,
        selection > 0 ? fmt::format("the first {} select words", selection)
                      : "these train only the head");
    set("run.rounds", run.rounds, std::max(1U, config_.head.rounds), "those of the head");
    const double batch = counts_words(config_.task) ? largest_counting_batch : largest_name_batch;
    sample(std::min(static_cast<double>(config_.privacy.patients), batch),
           "few large batches need the least noise");
  }

 private:
  std::uint32_t selection_rounds() const { return task::word_selection_rounds(config_.task); }

  /// Returns the rounds of the head, if the file gives them.
  std::uint32_t given_rounds() const {
    if (!is_open("head.rounds")) return config_.head.rounds;
    return is_open("run.rounds") && config_.training.recipe > 0 ? UINT32_MAX : config_.run.rounds;
  }

  bool selection_pays() const {
    if (!task::may_select_words(config_.task) || config_.evaluation.only ||
        given_rounds() < 2 * selection_rounds() ||
        (!is_open("run.steps_per_round") && config_.run.steps_per_round > 1) ||
        config_.aggregation.strategy_name() != to_string(federation::StrategyKind::fedavg))
      return false;
    if (!is_private(config_.privacy)) return true;
    if (task::counts_words(config_.task)) {
      return signal() >= (has_multi_label(config_.task) ? least_multi_label_counting_signal
                                                        : least_counting_signal);
    }
    return signal() >= least_selection_signal + selection_signal_per_label *
                                                    static_cast<double>(config_.task.labels.size());
  }
};

}  // namespace

bool apply_name_recipe(const Document& document, federation::FederationConfig& config) {
  NameRecipe recipe{document, config};
  recipe.choose();
  if (config.task.matches_names()) recipe.apply();
  return config.task.matches_names();
}

std::optional<double> name_step_size(const federation::FederationConfig& config,
                                     std::size_t hospitals) {
  if (!config.task.matches_names()) return {};
  const double share = head_traits(config.task).encoder_share;
  const double damping = 1 + encoder_curvature * share * share;
  const bool is_noisy = is_private(config.privacy);
  const double share_after_start =
      config.adapter.start.empty() ? 1
                                   : 1 / (1 + step_noise(config, hospitals) / start_halving_noise);
  if (counts_words(config.task) && config.task.selected_words &&
      (is_noisy || config.adapter.start.empty())) {
    if (!is_noisy) return noiseless_counting_step;
    const auto steps = static_cast<double>(config.head_steps()) - config.head.selection_rounds;
    const double noise =
        step_noise(config, hospitals) * std::sqrt(std::max(steps / name_steps, 1.0));
    return share_after_start * std::min(largest_counting_step, counting_step_times_noise / noise);
  }
  if (!is_noisy)
    return (config.adapter.start.empty() ? largest_name_step : own_model_step) / damping;
  return share_after_start *
         std::min(largest_name_step, name_step_times_noise / step_noise(config, hospitals)) /
         damping;
}

std::string name_advice(const federation::FederationConfig& config) {
  if (!config.task.matches_names()) return {};
  std::vector<std::string> features{"the labels' names"};
  if (config.task.selected_words) features.emplace_back("selected words");
  if (config.task.uses_encoder)
    features.push_back(fmt::format("the mean of the encoder's layer {}", config.head.layer));
  const std::size_t of_fields = names_of_fields(config.task).size() - config.task.fields.size();
  return fmt::format(
      "The run trains a head on {}{}.\n{}", word_list(features, "and"),
      federation::Parts{config}.model_stage() ? ", and then LoRA" : "",
      config.task.names->size() == of_fields
          ? "Where notes word a label otherwise than its value, --names helps most.\n"
          : "");
}

Status check_model_is_named(const std::string& model, const task::TaskConfig& task,
                            std::string_view suggested) {
  if (model != model::no_encoder || !task.labels.empty()) return {};
  return Error{
      Errc::unsupported,
      fmt::format("only classification can do without a model; choose one, such as {}", suggested)};
}

Status check_name_features(const Document& document, const federation::FederationConfig& config) {
  const task::TaskConfig& task = config.task;
  const federation::Parts parts{config};
  if (config.model.path == model::no_encoder) {
    if (!task.matches_names()) {
      return document.problem("model.path",
                              "\"none\" is only for a classification that trains a head with name "
                              "features; name an encoder");
    }
    if (parts.model_stage()) {
      return document.problem_at_first(
          {"head.rounds", "run.rounds"},
          "the model \"none\" has no LoRA to train; make head.rounds equal to run.rounds");
    }
    if (config.encryption.uses_server()) {
      return document.problem(
          "encryption.oracle",
          "a blind server has nothing to compute for the model \"none\"; choose plain-int8");
    }
  }
  if (task.matches_names() && parts.readout().generates)
    return document.problem("task.matching",
                            "needs an encoder or \"none\" as model.path; leave it out");
  if (!task.matches_names() && (task.selected_words || !task.names->empty())) {
    return document.problem_at_first({"task.names", "task.selected_words"},
                                     "needs a head with name features; set task.matching = 3, and "
                                     "start from no head without them");
  }
  if (!task.reads_context() && names_of_fields(task).size() > task.fields.size())
    return document.problem("task.names",
                            "names a field, which needs task.matching = 2 or 3; set that, and "
                            "start from no older head");
  if (task.selected_words && !task::may_select_words(task)) {
    return document.problem_at_first(
        {"task.selected_words", "task.labels"},
        "the labels are too many for selected words; set task.selected_words = false");
  }
  const std::uint32_t selection_rounds = task::word_selection_rounds(task);
  if (config.head.selection_rounds == 0 ||
      (config.head.rounds > selection_rounds &&
       config.aggregation.strategy_name() == to_string(federation::StrategyKind::fedavg)))
    return {};
  return document.problem(
      "task.selected_words",
      fmt::format("needs the strategy fedavg, and more than {} of head.rounds; leave it out",
                  selection_rounds));
}

}  // namespace hippocrypt::app
