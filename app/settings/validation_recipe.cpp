#include "app/settings/validation_recipe.hpp"

#include <algorithm>

#include "app/settings/open_settings.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::uint32_t curve_points = 8, usual_patience = 3;
/// All evaluations together then take about a tenth of the time of training on short notes.
constexpr double heldout_tokens_per_example = 3, most_heldout_tokens = 32'768;

class ValidationRecipe : OpenSettings {
 public:
  using OpenSettings::OpenSettings;

  void apply() {
    if (config_.evaluation.only || config_.evaluation.counts_patients()) return;
    const bool may_choose = !is_private(config_.privacy) && !config_.evaluation.is_enabled() &&
                            federation::Parts{config_}.readout().loss_ranks_models;
    if (may_choose) return choose_by_loss();
    if (pads_evaluations()) return;
    set("simulation.evaluate_every", config_.simulation.evaluate_every, interval(),
        fmt::format("up to {} points of the learning curve", curve_points));
  }

 private:
  std::uint32_t interval() const { return (config_.run.rounds + curve_points - 1) / curve_points; }
  bool names_server() const {
    return config_.encryption.uses_server() && !config_.encryption.is_automatic();
  }
  bool pads_evaluations() const {
    return names_server() || config_.privacy.constant_time || config_.dp_forward.has_value();
  }

  void choose_by_loss() {
    federation::EvaluationConfig& evaluation = config_.evaluation;
    set("evaluation.every", evaluation.every,
        is_open("simulation.evaluate_every") ? interval() : config_.simulation.evaluate_every,
        "without noise, the model with the lowest held-out loss is kept");
    if (evaluation.every == 0) return;
    // More frequent evaluations must not end the run sooner.
    const std::uint32_t patience =
        std::max(usual_patience, usual_patience * interval() / evaluation.every);
    set("evaluation.patience", evaluation.patience, patience,
        "training stops when that loss no longer falls");
    if (!names_server()) size_heldout_sample();
  }

  void size_heldout_sample() {
    federation::EncryptionConfig& encryption = config_.encryption;
    const double examples = static_cast<double>(config_.lora_steps()) * config_.batch_size();
    const double tokens = std::min(heldout_tokens_per_example * examples, most_heldout_tokens);
    const auto tiles =
        static_cast<std::uint32_t>(std::min(tokens / encryption.tile_tokens, 1024.0));
    if (tiles <= encryption.eval_tiles) return;
    set("encryption.eval_tiles", encryption.eval_tiles, tiles,
        "a longer run can afford a larger sample of held-out notes");
  }
};

}  // namespace

void apply_validation_recipe(const Document& document, federation::FederationConfig& config) {
  ValidationRecipe{document, config}.apply();
}

}  // namespace hippocrypt::app
