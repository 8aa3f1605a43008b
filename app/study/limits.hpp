#pragma once

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Refuses settings whose run alone exceeds a limit that they give a hospital, so that not even a
/// new account could pay for it. After the first run, a budget that the settings leave out is that
/// of each hospital's account, which the coordinator does not know. Errors: invalid_config.
Status check_run_fits_limits(const federation::FederationConfig& config, bool is_first_run);

}  // namespace hippocrypt::app
