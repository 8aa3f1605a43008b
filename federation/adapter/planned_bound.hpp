#pragma once

#include "federation/common/federation_config.hpp"
#include "privacy/accounting/run_bound.hpp"

namespace hippocrypt::federation {

/// Returns the most that a run may charge any hospital. It reads only settings that all parties
/// share, so no budget, share or note of one hospital changes it.
privacy::RunBound planned_bound(const FederationConfig& config);

/// Returns what sampled batches that overflow add to delta. A batch of all units fits or is refused
/// beforehand, so only runs that an earlier release began pay this without sampling.
double planned_overflow_delta(const FederationConfig& config);

}  // namespace hippocrypt::federation
