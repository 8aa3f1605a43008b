#pragma once
// How many hospitals of a simulation work at the same time.

#include <algorithm>
#include <cstddef>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// A hospital that waits for the blind server leaves its core to another. In local compute a few
/// more hospitals than cores all work at once, which is faster than one of them working last.
inline std::size_t simulation_workers(const FederationConfig& config, std::size_t cores) {
  if (config.simulation.workers > 0) return config.simulation.workers;
  if (config.encryption.uses_server()) return 2 * cores;
  return config.hospitals.size() < 2 * cores ? std::max(cores, config.hospitals.size()) : cores;
}

}  // namespace hippocrypt::federation
