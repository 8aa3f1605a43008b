#pragma once
// Applies the steps that a killed `train` has paid for after its last checkpoint. Their updates
// have their noise already, so this needs no notes and charges nothing.

#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Adds a checkpoint with the values that resuming would give, unless the journal has no further
/// step. The caller has claimed the run. The weights of `base_model` are read only for a head whose
/// run has kept no whitening. Errors: those of open_run_checkpoint, StepJournal::open and the
/// model; mismatch (the journal does not fit the checkpoint), not_finite (training has diverged).
Status apply_journal(const std::filesystem::path& run_folder, const std::string& base_model);

}  // namespace hippocrypt::app
