#pragma once
// The rules of a decoder's output adapter, which the recipe trains in place of LoRA.

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Decides whether the run trains an output adapter, and if so fills in its rounds and its batch.
void apply_output_recipe(const Document& document, federation::FederationConfig& config);

/// Returns head.learning_rate for a run in which so many hospitals take part.
double output_step_size(const federation::FederationConfig& config, std::size_t hospitals);

/// Errors: invalid_config (a setting that an output adapter cannot be trained with).
Status check_output_adapter(const Document& document, const federation::FederationConfig& config);

/// Returns whether a run with listed values has a start. That writes the answers already, and noise
/// on its LoRA could undo it.
bool builds_on_lists(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
