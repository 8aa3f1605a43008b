#pragma once
// The training recipe: steps, batch size, adapter and learning rate from public constants. Parties
// compare the results, so nothing here may depend on notes or on the machine. A run stores
// them, so the rules may change. app/settings/README.md has the experiments behind them.

#include <cstddef>

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// training.recipe has this value in a run that uses the recipe, and is 0 otherwise.
inline constexpr std::uint32_t recipe_number = 8;

/// Fills in what the file leaves open, except for the learning rate, which needs the noise. A file
/// without a recipe gets only an encoder's head. Errors: invalid_config (privacy.patients is
/// missing), those of derive_from_epochs.
Status apply_recipe(const Document& document, federation::FederationConfig& config);

/// Returns the rounds of an effort before the recipe adds any for cheap steps.
std::uint32_t usual_rounds(federation::Effort effort);

/// Sets the learning rate where the recipe derives it, for a run in which so many hospitals take
/// part. Call it again whenever their number or the batch size changes.
void fit_learning_rate(federation::FederationConfig& config, std::size_t hospitals);

/// Returns the clipping norm that the recipe gives the steps of LoRA with noise.
double usual_clip(const federation::FederationConfig& config);

/// Returns the standard deviation of the noise in each value of a step's mean gradient over so many
/// hospitals, as a share of the clipping norm.
double step_noise(const federation::FederationConfig& config, std::size_t hospitals);

}  // namespace hippocrypt::app
