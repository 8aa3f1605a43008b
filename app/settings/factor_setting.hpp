#pragma once
// Decides where the recipe uses adapter.frozen_factor, and where it takes more steps.

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Returns whether the recipe has rules for a decoder with this task.
bool has_answer_rules(const task::TaskConfig& task);

/// Returns whether it applies to this run, which must be private.
bool follows_answer_recipe(const federation::FederationConfig& config);

/// Returns whether it applies to a private run whose steps compute only the last layers, or only
/// the answers. The backend plays no part, because each hospital may place those layers
/// differently.
bool trains_on_kept_states(const federation::FederationConfig& config);

/// Returns whether it applies to a private run that begins with a new, frozen factor A.
bool takes_frozen_factor(const federation::FederationConfig& config);

/// Keeps the file's factor, with its rank, if the run takes one and it fits the adapter. That needs
/// no weights, so all parties decide alike.
void settle_frozen_factor(const Document& document, federation::FederationConfig& config);

}  // namespace hippocrypt::app
