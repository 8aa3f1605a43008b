#pragma once
// A plan that is made again, for example with another bandwidth or as JSON, reuses its timings.

#include <string_view>

#include "base/local_cache.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

inline constexpr std::chrono::minutes timing_lifetime{10};

/// Returns the place of a timing of this program, on this machine, with these settings and this
/// model. `subject` names what was timed, and whatever else it depends on.
CachedValue recent_timing(const federation::FederationConfig& config, std::string_view subject);

}  // namespace hippocrypt::app
