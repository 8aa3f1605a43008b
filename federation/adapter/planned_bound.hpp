#pragma once

#include "federation/common/federation_config.hpp"
#include "privacy/accounting/run_bound.hpp"

namespace hippocrypt::federation {

/// Returns the most that a run may charge any hospital. It reads only settings that all parties
/// share, so no budget, share or note of one hospital changes it.
privacy::RunBound planned_bound(const FederationConfig& config);

}  // namespace hippocrypt::federation
