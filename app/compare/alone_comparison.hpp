#pragma once
// What a finished simulation was worth: every hospital trains alone, from the same start and for as
// many steps, and all adapters are evaluated on the held-out notes of all hospitals together.
// Each also trains without noise, which is what staying at home means, and is scored on its own
// notes.
//
// These runs compute locally in int8, which the encrypted backend equals up to its noise. They
// spend privacy of their own, so they are refused where the account is that of the patients.

#include <cstddef>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/progress_listener.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/run_options.hpp"

namespace hippocrypt::app::compare {

/// Holds one hospital's scores on its own held-out notes; NaN where there is no model.
struct OwnNoteScores {
  std::string hospital;
  double federated = 0, alone = 0, without_noise = 0;
};

/// Holds mean negative log-likelihoods per token.
struct AloneComparison {
  std::size_t pooled_tokens = 0;  ///< that are predicted
  double start = 0, federated = 0;
  std::vector<std::pair<std::string, double>> alone;  ///< by hospital, in the config's order
  std::string measure = {};  ///< of the scores below: the task's, or "held-out loss"
  std::vector<OwnNoteScores> own_notes = {};
};

/// Errors: invalid_config (privacy.ledger is that of the data set).
Status check_may_train_alone(const federation::FederationConfig& config);

/// Trains in RUN/alone/NAME and RUN/home/NAME, and writes RUN/alone.json. A hospital whose budget
/// covers no round keeps the loss of the start. Of `options` it uses the stop token, and the event
/// callback for warnings that the run has not had. Errors: invalid_config as above; mismatch (the
/// run's adapter does not fit the model); cancelled; io; those of train_alone.
Result<AloneComparison> compare_with_alone(const federation::FederationConfig& config,
                                           const std::filesystem::path& run_folder,
                                           const RunOptions& options, ProgressListener& progress);

/// Returns {version, pooled_tokens, start, federated, alone: {hospital: loss}, own_notes}.
nlohmann::ordered_json alone_json(const AloneComparison& comparison);
/// Returns a table with its heading.
std::string alone_text(const AloneComparison& comparison);

}  // namespace hippocrypt::app::compare
