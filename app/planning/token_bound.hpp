#pragma once
// Suggests the public bound on tokens, to which a hospital pads what it sends to a blind server.

#include <cstdint>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Returns a round number above the training tokens of every hospital. It comes from their notes,
/// so it may be published only with consent. Errors: those of make_local_plan.
Result<std::uint64_t> suggest_token_bound(federation::FederationConfig config);

}  // namespace hippocrypt::app
