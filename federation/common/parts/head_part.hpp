#pragma once
// What training and inference share about the head of an encoder.

#include "federation/common/federation_config.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// While the head trains alone, its loss is scaled so that a gradient of this length has the length
/// privacy.clip. That setting can thus be chosen for LoRA.
inline constexpr double head_clip = 1;

/// Every whitened row ends with this value, which trains the bias.
inline constexpr float whitened_constant = 0.2F;

/// Returns the head of a task that takes one.
model::HeadShape head_shape_of(const task::TaskConfig& task, std::size_t layer);

/// Gives an adapter with that head, which is all zero, the values of an untrained one.
void initialize_head(const task::TaskConfig& task, model::LoraAdapter& adapter);

/// Returns how many of the head's first steps select words for its name features.
std::uint64_t word_selection_steps(const FederationConfig& config);

/// Returns the assertions of the task that synthetic notes teach beside the patients' notes.
std::vector<std::string> synthetic_assertions_of(const FederationConfig& config);

}  // namespace hippocrypt::federation
