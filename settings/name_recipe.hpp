#pragma once
// The rules of recipe 4, for a head with name features.

#include "federation/common/federation_config.hpp"
#include "settings/document.hpp"

namespace hippocrypt::app {

/// Decides whether the head has name features. It comes before the rest of a head's recipe.
void choose_name_features(const Document& document, federation::FederationConfig& config);

/// Fills in the rounds, the selection of words and the batch of such a head.
void apply_name_recipe(const Document& document, federation::FederationConfig& config);

/// Returns its step size, for a run in which so many hospitals take part.
double name_step_size(const federation::FederationConfig& config, std::size_t hospitals);

/// Refuses what name features and the model "none" cannot be combined with.
Status check_name_features(const Document& document, const federation::FederationConfig& config);

}  // namespace hippocrypt::app
