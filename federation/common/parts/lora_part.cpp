// LoRA: low-rank changes of the model's matrices, whose steps pass the model.

#include "federation/common/parts/lora_part.hpp"

#include "federation/common/parts/trainable_part.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {
namespace {

/// Finds the encoder's matrix that does the work of a decoder's. Several may share one.
model::LoraTarget encoder_counterpart(const model::ModelConfig& encoder, model::LoraTarget target) {
  using Indices = std::array<std::uint8_t, model::lora_target_count>;
  constexpr Indices separate{0, 1, 2, 3, 4, 4, 5}, fused{0, 0, 0, 1, 2, 2, 3};
  const Indices& indices = encoder->modules().matrices.size() == 4 ? fused : separate;
  return static_cast<model::LoraTarget>(indices.at(static_cast<std::size_t>(target)));
}

/// Every run has it. One without its steps carries the LoRA of its start, if any, unchanged.
class LoraPart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  std::optional<Stage> stage() const override {
    if (!config().trains_lora()) return {};
    Stage stage{"LoRA", "LoRA", config().lora_steps(), "training.learning_rate",
                config().training.learning_rate};
    stage.skips_inputs = config().adapter.is_activated();
    if (stage.skips_inputs) stage.step_tokens_key = "max_patient_answer_tokens";
    return stage;
  }

  Status add_shape(const model::ModelConfig& base, model::LoraLiteral& shape) const override {
    if (!config().trains_lora()) return {};
    const AdapterConfig& adapter = config().adapter;
    const std::size_t layers = config().layers_used(base->blocks);
    if (adapter.last_blocks() > layers) {
      return Error{Errc::invalid_config,
                   "adapter.blocks is \"" + adapter.blocks + "\", but the model has only " +
                       std::to_string(layers) + " layers" +
                       (config().has_head() ? " below its head" : "") + "; lower the number"};
    }
    HIPPOCRYPT_TRY(shape.targets, adapter_targets(adapter, base));
    shape.rank = adapter.rank;
    shape.alpha = adapter.alpha;
    shape.first_block = adapter.first_block(layers);
    shape.invocation = adapter.invocation();
    return {};
  }

  std::vector<Phase> phases() const override {
    const AdapterMode mode = config().adapter.mode;
    return {{.part = this,
             .steps = config().lora_steps(),
             .turn_steps = mode == AdapterMode::rolora ? config().run.steps_per_round : 0,
             .factors = trainable_of(mode)}};
  }

  std::vector<std::size_t> layers(const Phase& phase,
                                  const model::LoraAdapter& adapter) const override {
    std::vector<std::size_t> sizes = model::layer_sizes(adapter, phase.factors);
    if (!phase.trains_head && adapter.head().size() > 0) sizes.pop_back();
    return sizes;
  }

  ChangedValues changed_values(const Phase& phase, const model::LoraAdapter& adapter,
                               std::size_t head) const override {
    return {{0, head + (phase.trains_head ? adapter.head().size() : 0)}};
  }

  void update(const Phase& phase, const NoisyStep& step,
              model::LoraAdapter& adapter) const override {
    std::vector<float> moved = phase.values(adapter);
    step.descend(moved);
    model::scatter<float>(moved, phase.factors, adapter, phase.flat_part());
  }
};

}  // namespace

Result<std::vector<model::LoraTarget>> adapter_targets(const AdapterConfig& config,
                                                       const model::ModelConfig& model_config) {
  std::vector<model::LoraTarget> targets;
  for (const auto& name : config.targets) {
    const auto of_decoder = model::lora_target_named({}, name);
    auto target = model::lora_target_named(model_config->modules(), name);
    if (model_config->is_encoder() && of_decoder)
      target = encoder_counterpart(model_config, *of_decoder);
    if (!target) return target.error();
    if (!model_config->is_encoder() || std::ranges::count(targets, *target) == 0)
      targets.push_back(*target);
  }
  return targets;
}

model::Trainable trainable_of(AdapterMode mode) {
  switch (mode) {
    case AdapterMode::ffa:
      return model::Trainable::b_only;
    case AdapterMode::lora:
    case AdapterMode::rolora:
      return model::Trainable::both;
    case AdapterMode::fed_sb:
      return model::Trainable::core;
  }
  return model::Trainable::b_only;
}

std::unique_ptr<TrainablePart> lora_part(const FederationConfig& config) {
  return std::make_unique<LoraPart>(config);
}

}  // namespace hippocrypt::federation
