#pragma once
// What one patient changes in a real step, with adapters that an aggregator could choose.

#include "app/audit/step_probe.hpp"
#include "privacy/audit/check_result.hpp"

namespace hippocrypt::app {

/// "step sensitivity": takes one step on the beginnings of up to five patients' notes, with and
/// without the first, the middle and the last, from an honest, a huge, a cancelling and an
/// overflowing adapter, and from huge heads, in each phase. No step may fail, and a patient must
/// move the sum by that patient's own gradient, which is within the clip norm. Errors: cancelled,
/// io; out_of_range (a single patient).
Result<privacy::audit::CheckResult> check_step_sensitivity(StepProbe& probe);

}  // namespace hippocrypt::app
