// LoRA: low-rank changes of the model's matrices, whose steps pass the model.

#include "federation/common/parts/trainable_part.hpp"

namespace hippocrypt::federation {
namespace {

class LoraPart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  std::optional<Stage> stage() const override {
    Stage stage{"LoRA", "LoRA", config().lora_steps(), "training.learning_rate",
                config().training.learning_rate};
    stage.skips_inputs = config().adapter.is_activated();
    if (stage.skips_inputs) stage.step_tokens_key = "max_patient_answer_tokens";
    return stage;
  }
};

}  // namespace

std::unique_ptr<TrainablePart> lora_part(const FederationConfig& config) {
  return config.trains_lora() ? std::make_unique<LoraPart>(config) : nullptr;
}

}  // namespace hippocrypt::federation
