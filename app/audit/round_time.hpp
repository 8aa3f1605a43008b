#pragma once
// What an aggregator can tell about a batch from the time of a round.

#include "app/audit/local_steps.hpp"
#include "privacy/audit/check_result.hpp"

namespace hippocrypt::app {

/// "round time": lets the hospital answer rounds of one step on its usual batches and on empty
/// ones. Both must end equally long after the time that privacy.constant_time has set for a step.
/// `of_head` selects the steps on stored features.
/// Errors: cancelled, those of Hospital::create and measure_start; unavailable (a round failed).
Result<privacy::audit::CheckResult> check_round_time(const SiteAuditOptions& options,
                                                     const LocalSteps& steps, bool of_head = false);

}  // namespace hippocrypt::app
