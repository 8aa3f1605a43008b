#pragma once
// Finds the model that an adapter's training began with, against which it is judged.

#include <filesystem>
#include <optional>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/model.hpp"
#include "task/scoring/judgement.hpp"

namespace hippocrypt::app {

struct StartingModel {
  /// Is the run's own copy of its starting adapter. If it is empty, the base model is compared.
  std::filesystem::path adapter = {};
  bool is_lost = false;  ///< says that the run built on earlier training, of which no copy is here
  /// Is set if the run's stored verdict has found the held-out loss clearly above the start's.
  std::optional<task::LossChange> higher_loss = {};

  /// Returns "starting adapter", "base model" or "list alone".
  const char* name(const task::TaskConfig& task) const;
};

StartingModel start_of_run(const std::filesystem::path& run_folder,
                           const federation::FederationConfig& config);

/// Takes options that with_base_model has returned. Their adapter may be a checkpoint, or lie
/// outside its run's folder.
StartingModel start_of_adapter(const ModelOptions& options);

/// Returns config_with_notes_of a finished run, even if its adapter.start has been moved or
/// deleted. That setting then names the run's result, which has the same task. Errors: the same.
Result<federation::FederationConfig> config_for_scoring(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
