#pragma once
// What the head's public half and its hospital half share.

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Returns the assertions of the task that synthetic notes teach beside the patients' notes.
std::vector<std::string> synthetic_assertions_of(const FederationConfig& config);

}  // namespace hippocrypt::federation
