#pragma once
// Explains why a run ended worse than it began.

#include <string>

#include "actors/run_folder.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Returns the evidence, the cause and the remedy as one clause. It reads the run's metrics, and
/// uses the settings alone if they cannot be read. The losses are those on held-out notes. For
/// a run that charges an account, the clause is the same whatever the losses are.
std::string likely_cause(const federation::FederationConfig& config, const actors::RunResult& run,
                         double loss_before, double loss_after);

}  // namespace hippocrypt::app
