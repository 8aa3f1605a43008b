#pragma once
// No journal lists the noise of a private evaluation, but the run's plan has it.

#include <fmt/format.h>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::app {

/// Adds that noise, and the number of evaluations, to the settings that the run in `run_folder` has
/// listed.
inline std::vector<federation::Setting> with_planned_noise(
    std::vector<federation::Setting> listed, const std::filesystem::path& run_folder) {
  const auto plan = federation::read_run_plan(run_folder);
  if (!plan || listed.empty()) return listed;
  if (const auto& bound = plan->runs.back().bound) {
    listed.push_back(
        {federation::evaluation_noise_key, fmt::format("{}", bound->evaluation_noise)});
    listed.push_back({federation::evaluation_count_key, std::to_string(bound->evaluations)});
  }
  return listed;
}

}  // namespace hippocrypt::app
