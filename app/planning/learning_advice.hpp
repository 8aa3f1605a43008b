#pragma once
// Says what to expect of a run, and what would help it most.

#include <cstdint>
#include <optional>
#include <string>

#include "app/planning/learning_outlook.hpp"
#include "app/planning/noise_advice.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

struct LearningAdvice {
  LearningOutlook outlook = LearningOutlook::good;
  std::string summary;  ///< whole sentences: what to expect, and what would help most
  std::optional<NoiseAdvice> noise;
  std::string text;  ///< It lays out both for a terminal.
};

/// Returns nothing for a run without noise or without the recipe, of which nothing was measured.
/// With `found_patients`, it judges by that number instead of privacy.patients, and is not public.
std::optional<LearningAdvice> learning_advice(const federation::FederationConfig& config,
                                              std::optional<std::uint32_t> found_patients = {});

}  // namespace hippocrypt::app
