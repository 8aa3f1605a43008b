#pragma once
// How fast this machine is at each phase of a step.

#include "federation/plan/run_time.hpp"

namespace hippocrypt::app {

/// Times one block of random weights, cut down so that it takes a few seconds at most, and scales
/// the times to `shape`. The server's speed is this machine's. Errors: those of
/// make_initial_adapter and start_product_server.
Result<federation::Speeds> measure_speeds(const federation::FederationConfig& config,
                                          const model::ModelConfig& shape);

}  // namespace hippocrypt::app
