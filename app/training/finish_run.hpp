#pragma once
// Ends a stopped run where it stands, from what its folder holds. It needs no notes, no
// configuration file and no other party.

#include <filesystem>
#include <string>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Applies the journal, and makes the best kept model the run's adapter, with its card and
/// statement. It can be repeated after a kill. An empty `base_model` means the one that the run
/// names. Errors: mismatch (the run has finished), unavailable (it is under way), not_found (it has
/// kept no trained model, or its base model is gone), those of apply_journal and of reading the
/// run's folder and its ledgers.
Status finish_run(const std::filesystem::path& run_folder, const std::string& base_model,
                  const OnNotice& note);

}  // namespace hippocrypt::app
