#pragma once
// Whether a run is likely to learn its task, from its public settings alone. The limits come from
// the measurements in docs/explanation/recipe.md.

#include <cstdint>
#include <optional>
#include <string>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

enum class LearningOutlook : std::uint8_t { good, partial, poor };
const char* to_string(LearningOutlook outlook);

struct LearningAdvice {
  LearningOutlook outlook = LearningOutlook::good;
  std::string text;  ///< whole sentences: what to expect, and what would help most
};

/// Returns the noise that is left in the mean of all of a run's gradients, in thousandths of the
/// clipping norm. It compares runs with different steps, batches and numbers of hospitals.
double run_noise(const federation::FederationConfig& config);

/// Returns nothing for a run without noise or without the recipe, of which nothing was measured.
std::optional<LearningAdvice> learning_advice(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
