#pragma once
// The recipe's rules for how often a decoder's held-out loss is measured, and what it decides.

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Fills in the points of the learning curve. Without noise, it also turns on early stopping, and
/// sizes the held-out sample. The run's steps must be known.
void apply_validation_recipe(const Document& document, federation::FederationConfig& config);

}  // namespace hippocrypt::app
