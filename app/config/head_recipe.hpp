#pragma once
// Version 2 of the recipe for an encoder: a head on stored features, then LoRA where it pays.

#include "app/config/document.hpp"
#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::app {

/// Returns the last layer that the head of this task may read.
std::uint32_t deepest_layer_for(const task::TaskConfig& task, const model::ModelConfig& encoder);

/// Returns the default of task.window.
std::size_t head_window(const task::TaskConfig& task);

/// Fills in the layer, the phases and the batch. A file without a recipe gets only
/// what a head cannot do without.
void apply_head_recipe(const Document& document, const model::ModelConfig& encoder,
                       federation::FederationConfig& config);

/// Returns head.learning_rate for the noise that step_noise gives.
double head_step_size(const federation::FederationConfig& config, double noise);

/// Holds what the LoRA rules of the recipe take from the kind of run.
struct LoraRules {
  double clip;
  const char* clip_reason;
  double step_share;  ///< of the step size that suits text
};
LoraRules encoder_lora_rules();

}  // namespace hippocrypt::app
