#pragma once
// Says whether an interrupted run can resume, and keeps a repeated command from spending the budget
// that it still needs.

#include "app/records/runs/invocation.hpp"
#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Refuses a run that was begun before runs had a StepAllowance. Its noise and its tokens may
/// differ from those that its settings give today. Errors: unsupported.
Status check_can_resume(const std::filesystem::path& folder);

/// Returns the folder of a stopped run of any name that has the same settings and notes, and has
/// charged a privacy account. It may be in `runs`, or wherever the ledger home has recorded it.
std::optional<std::filesystem::path> find_interrupted(const IntendedRun& run,
                                                      const WrittenSettings& written,
                                                      const std::filesystem::path& runs);

/// Refuses a new run for which there is such a stopped one. Errors: mismatch.
Status check_not_interrupted(const IntendedRun& run, const std::optional<WrittenSettings>& written,
                             const std::filesystem::path& runs);

}  // namespace hippocrypt::app
