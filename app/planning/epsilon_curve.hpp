#pragma once

#include <string>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Returns an SVG of the planned epsilon after each round against the budget; a sentence without
/// noise.
std::string epsilon_curve(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
