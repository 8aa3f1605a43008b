#pragma once
// Whether a run is likely to learn its task, from its public settings alone. The limits come from
// the measurements in app/settings/README.md.

#include <cstdint>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

enum class LearningOutlook : std::uint8_t { good, partial, poor };
const char* to_string(LearningOutlook outlook);

/// Returns the noise that is left in the mean of all of a run's gradients, in thousandths of the
/// clipping norm. It compares runs with different steps, batches and numbers of hospitals.
double run_noise(const federation::FederationConfig& config);

LearningOutlook learning_outlook(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
