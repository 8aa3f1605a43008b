#pragma once

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Refuses settings whose run alone exceeds a limit that they give a hospital, so that not even a
/// new account could pay for it. Errors: invalid_config.
Status check_run_fits_limits(const federation::FederationConfig& config);

}  // namespace hippocrypt::app
