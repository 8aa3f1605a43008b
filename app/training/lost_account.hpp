#pragma once
// Keeps a hospital whose ledger home is lost or elsewhere from starting again at epsilon 0.

#include "app/training/before_charging.hpp"

namespace hippocrypt::app {

/// Refuses to begin an account if a run in `runs`, or one that the model descends from, has charged
/// a hospital of that name. With privacy.allows_overlap, it records that instead. Errors: mismatch,
/// io.
Status check_no_lost_account(const IntendedRun& run, const std::filesystem::path& runs,
                             const privacy::ModelHistory& inherited);

}  // namespace hippocrypt::app
