#pragma once
// Says what a run with an activated adapter does with its inputs.

#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {

/// Returns whether its steps compute only answers. An external engine computes whole sequences.
inline bool caches_inputs(const FederationConfig& config) {
  return Parts{config}.last_stage().skips_inputs && !config.encryption.engine.is_external();
}

/// Returns whether all inputs cross a blind server once, before the first step.
inline bool sends_inputs(const FederationConfig& config) {
  return Parts{config}.last_stage().skips_inputs && config.encryption.uses_server();
}

}  // namespace hippocrypt::federation
