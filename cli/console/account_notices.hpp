#pragma once
// Internal to cli/console: what a user must know about privacy accounts before a run starts.

#include "cli/console/json_api.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::cli {

/// Returns {overlap, warnings[], hospitals[{name, is_new, others[], before, after, budget, left,
/// covers_run, sentence}]}. `overlap` is the refusal that only allow_overlap lifts, or
/// null, and `changed_ids` says whether it is about changed IDs. A run that charges no account has
/// no hospitals here. Errors: those of check_accounts and forecast_account.
Result<Json> account_notices(federation::FederationConfig config);

}  // namespace hippocrypt::cli
