#pragma once
// The parties compare what is derived from privacy.patients and privacy.epsilon, but not these two
// settings. So the aggregator says what its figure assumes of a hospital above the cap.

#include "base/bytes.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Adds the aggregator's rule to the history_text() of its first adapter.
Bytes with_cap_rule(ByteView origin, const FederationConfig& config);

/// Checks that the rule covers a hospital that is above its own cap. Errors: mismatch, malformed.
Status check_cap_rule(ByteView origin, const FederationConfig& own);

}  // namespace hippocrypt::federation
