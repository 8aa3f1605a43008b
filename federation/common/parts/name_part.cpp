// The name features of a head for labels. Their weights learn beside the head, after the first
// rounds have selected words.

#include <cmath>

#include "federation/common/parts/head_part.hpp"
#include "federation/common/parts/trainable_part.hpp"
#include "task/config/word_selection.hpp"

namespace hippocrypt::federation {
namespace {

/// Its values are stored with the head, so head_shape_of() and initialize_head() cover them.
class NamePart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  /// Each turn fills the table from which the words of one slice are selected.
  std::vector<Phase> phases() const override {
    if (layout().slots == 0 && word_selection_steps(config()) == 0) return {};
    return {{.part = this,
             .input = Phase::Input::whitened_rows,
             .steps = word_selection_steps(config()),
             .turn_steps = config().run.steps_per_round,
             .fills_table = true}};
  }

  void join(Phase& phase) const override {
    if (!phase.has_public_whitening() || !phase.trains_head) return;
    phase.companion = this;
    phase.companion_values = layout().gradients();
  }

  std::vector<std::size_t> layers(const Phase&, const model::LoraAdapter& adapter) const override {
    return {adapter.config().head().scratch_values};
  }

  ChangedValues changed_values(const Phase&, const model::LoraAdapter& adapter,
                               std::size_t head) const override {
    const model::HeadShape& shape = adapter.config().head();
    const std::size_t names = head + adapter.head().size();
    return {{names + shape.name_values, shape.scratch_values}, {names, adapter.names().size()}};
  }

  void update(const Phase&, const NoisyStep& step, model::LoraAdapter& adapter) const override {
    step.add_to(adapter.names().values().last(step.gradient.size()));
  }

  void follow(const Phase&, std::span<const float> change,
              model::LoraAdapter& adapter) const override {
    const task::NameScales scales = name_scales(config().task, config().head.learning_rate);
    layout().move(change, scales, adapter.names().values());
  }

  void finish_round(std::uint64_t round, std::size_t hospitals, const model::LoraConfig&,
                    std::span<float> values) const override {
    const std::uint64_t steps = config().run.steps_per_round;
    if (round * steps >= word_selection_steps(config())) return;
    const auto sums = static_cast<double>(hospitals * steps);
    const PrivacyConfig& settings = config().privacy;
    const double own_noise = config().noise_sharing().share_multiplier(settings.noise_multiplier);
    const task::NameLayout names = layout();
    select_words(config().task, round, {settings.expected_lot * sums, own_noise * std::sqrt(sums)},
                 values.last(names.stored() + names.scratch()));
  }

 private:
  task::NameLayout layout() const { return task::NameLayout{config().task}; }
};

}  // namespace

std::unique_ptr<TrainablePart> name_part(const FederationConfig& config) {
  return std::make_unique<NamePart>(config);
}

}  // namespace hippocrypt::federation
