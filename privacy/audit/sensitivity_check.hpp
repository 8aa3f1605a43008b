#pragma once
// Whether one unit moves a lot's sum by at most the clip norm, whatever its gradient and the
// others' hold.

#include "base/random.hpp"
#include "privacy/audit/check_result.hpp"
#include "privacy/audit/mechanism.hpp"

namespace hippocrypt::privacy::audit {

/// Adds one unit to lots of the auditor's making, noise off, and takes the largest move of
/// expected_lot times what is released: empty lots; gradients of zeros, of any size up to huge, NaN
/// and infinite, of the largest floats; duplicates and opposites. "sensitivity": at most C (1 +
/// 1e-5). Errors: those of `step`.
Result<CheckResult> check_sensitivity(const NoiselessStep& step, const Claim& claim,
                                      SeededSequence& sequence);

}  // namespace hippocrypt::privacy::audit
