#pragma once
// Finds out whether a finished run helped.

#include <cstddef>
#include <span>

#include "actors/run_folder.hpp"
#include "app/inference/scoring/starting_model.hpp"
#include "app/training/run_channel.hpp"
#include "federation/client/hospital_resources.hpp"

namespace hippocrypt::app {

struct FinishedRun {
  const federation::FederationConfig& config;
  const federation::HospitalResources& resources;
  const actors::RunResult& result;
  std::span<const std::size_t> hospitals;  ///< those of `config` whose notes this process has
  StartingModel start;
};

/// Saves the run's verdict, and warns if it is worse than its start. The held-out losses of the run
/// decide, unless its task has a measure, which is computed locally. A failure becomes a warning.
/// Call it only after the engine has closed its links, so that no other party sees its duration.
void judge_run(const FinishedRun& run, RunChannel& channel);

/// Returns whether the verdict will pair the losses of a decoder, because it cannot generate.
bool judges_by_losses(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
