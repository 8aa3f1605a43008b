#pragma once
// The recipe's rules for a head with name features.

#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Decides whether the head has name features, and returns that. If so, it fills in the rounds, the
/// selection of words and the batch.
bool apply_name_recipe(const Document& document, federation::FederationConfig& config);

/// Returns the step size of such a head, for a run in which so many hospitals take part.
std::optional<double> name_step_size(const federation::FederationConfig& config,
                                     std::size_t hospitals);

/// Says what such a head is trained on; empty for any other.
std::string name_advice(const federation::FederationConfig& config);

/// Errors: unsupported (the model is "none", and the task needs one such as `suggested`).
Status check_model_is_named(const std::string& model, const task::TaskConfig& task,
                            std::string_view suggested);

/// Refuses what name features and the model "none" cannot be combined with.
Status check_name_features(const Document& document, const federation::FederationConfig& config);

}  // namespace hippocrypt::app
