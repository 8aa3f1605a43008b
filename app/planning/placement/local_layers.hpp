#pragma once
// A hospital's part may have fewer local layers than the federation's file asks for.

#include <string>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Lowers encryption.local_layers to what the part has, and then returns a sentence that says so.
std::string fit_local_layers(federation::FederationConfig& config);

}  // namespace hippocrypt::app
