#pragma once
// model.weight_scale and model.matrix_scales, to which the recipe fits LoRA's steps. `init` writes
// both, because some parties have no weights to measure, or a quantised copy.

#include <optional>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Returns the root mean square of a sample of the model's frozen weights, or nothing if its files
/// have none.
std::optional<double> measure_weight_scale(const std::string& model);

/// Returns the entries of model.matrix_scales for a model with this weight_scale.
std::vector<std::string> measure_matrix_scales(const std::string& model, double weight_scale);

/// Keeps the file's values if they fit the model, so that all parties have the same, and measures
/// them otherwise.
void settle_model_scales(federation::FederationConfig& config);

}  // namespace hippocrypt::app
