#pragma once
// Measures what one privacy unit changes on the whole way from notes to a step.

#include <functional>

#include "app/audit/step_probe.hpp"
#include "privacy/audit/check_result.hpp"

namespace hippocrypt::app {

using DataMaker = std::function<decltype(federation::make_hospital_data)>;

/// "patient sensitivity" or "note sensitivity": takes one step on synthetic notes with and without
/// a unit, with and without a task and de-identification. That unit fills the token limit and
/// reveals a name that the others repeat. It must move the sum by its own gradient alone. Tests
/// plant faults through `make`. Errors: those of `make` and StepProbe::sum.
Result<privacy::audit::CheckResult> check_unit_sensitivity(
    StepProbe& probe, privacy::PrivacyUnit unit,
    const DataMaker& make = federation::make_hospital_data);

}  // namespace hippocrypt::app
