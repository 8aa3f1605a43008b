#pragma once
// What a configuration says about a run, as the first line of its metrics.

#include <optional>

#include "federation/common/federation_config.hpp"
#include "federation/report/metrics_event.hpp"

namespace hippocrypt::federation::metrics {

/// Of a run that begins, or goes on, with round `first_round` (from 1). `is_capped` says whether
/// privacy.patients leaves patients out, if the caller knows.
RunStart run_start(const FederationConfig& config, std::uint32_t first_round,
                   std::optional<bool> is_capped = std::nullopt);

}  // namespace hippocrypt::federation::metrics
