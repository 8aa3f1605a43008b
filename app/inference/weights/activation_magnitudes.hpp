#pragma once
// Measures a model's activations on a text, for smoothing.

#include <cstddef>
#include <string>
#include <vector>

#include "model/linear/smoothing.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::app {

/// Runs the beginning of `texts`, which come from `file`, through the model in windows of at most
/// `window` ≥ 1 tokens, and measures what its norms give. Errors: malformed (no text).
Result<model::ChannelMagnitudes> measure_activations(const model::ModelBundle& bundle,
                                                     const std::vector<std::string>& texts,
                                                     const std::string& file, std::size_t window);

}  // namespace hippocrypt::app
