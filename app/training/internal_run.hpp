#pragma once
// What a run of `train --internal` does differently.

#include "app/training/before_charging.hpp"
#include "federation/client/local_site.hpp"

namespace hippocrypt::app {

/// Lists an internal run with the hospital's account, or warns that it cannot.
void list_internal_run(const IntendedRun& run, const std::filesystem::path& run_folder,
                       RunChannel& channel);

/// Moves the trained values back, so that they go only own_share() of the way from the start.
void shrink_to_start(const federation::FederationConfig& config, const model::LoraAdapter& start,
                     model::LoraAdapter& trained);
void shrink_to_start(const federation::FederationConfig& config, federation::LocalSite& site,
                     std::vector<float>& values);

}  // namespace hippocrypt::app
