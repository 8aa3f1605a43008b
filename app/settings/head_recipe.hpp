#pragma once
// The recipe for an encoder: a head on stored features, then LoRA where it pays.

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::app {

/// Returns the last layer that the head of this task may read.
std::uint32_t deepest_layer_for(const task::TaskConfig& task, const model::ModelConfig& encoder);

/// The default of task.window.
inline constexpr std::size_t head_window = 126;

/// Fills in the layer, the phases and the batch. A file without a recipe gets only
/// what a head cannot do without.
void apply_head_recipe(const Document& document, const model::ModelConfig& encoder,
                       federation::FederationConfig& config);

/// Returns head.learning_rate for a run of so many hospitals.
double head_step_size(const federation::FederationConfig& config, std::size_t hospitals);

/// Holds what the rules for LoRA with noise take from the kind of run.
struct LoraRules {
  double clip = 0;
  const char* clip_reason = "";
  double step_share = 0;  ///< of the step size that suits text
  std::uint32_t rank = 8;
};
LoraRules encoder_lora_rules(const task::TaskConfig& task);

}  // namespace hippocrypt::app
