#pragma once
// Refuses to mask notes for training with rules that do not know their language.

#include "federation/client/data/run_notes.hpp"

namespace hippocrypt::federation {

/// Errors: invalid_config (privacy.deidentify is set, and a note is not in English).
Status check_masking_fits(const FederationConfig& config, const HospitalNotes& own);

}  // namespace hippocrypt::federation
