#pragma once
// The adapter that `adapter.start` names, from which a run goes on instead of beginning afresh.

#include <filesystem>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"
#include "model/lora/lora_adapter.hpp"
#include "privacy/statement/dependencies.hpp"

namespace hippocrypt::federation {

/// A run with model.matrix_scales or adapter.frozen_factor, and no start, keeps its first adapter
/// here, because its stored settings may abbreviate both.
inline constexpr const char* scaled_start_folder = "scaled_start";

/// Returns a hash of all that decides how the adapter changes a model.
std::string start_hash_of(const model::LoraAdapter& start);

/// Makes the new `adapter` change the model as config.start does. Errors: those of
/// load_lora_adapter; mismatch (it has changed since the configuration was loaded, or does not
/// fit).
Status begin_with_start(const FederationConfig& run, const model::ModelConfig& model_config,
                        model::LoraAdapter& adapter);

/// Loads the adapter that --from-adapter names. If the run has further labels, it gets their
/// initial weights beside its own. Errors: those of load_lora_adapter and make_initial_adapter.
Result<model::LoraAdapter> adapter_to_continue(const FederationConfig& config,
                                               const std::filesystem::path& folder,
                                               const model::ModelConfig& model_config);

/// Keeps the run's plan in its folder. With adapter.start, it also keeps the first adapter once,
/// with the run's task and the start's statement, as checkpoints do not hold its frozen factors.
/// Errors: io, those of make_initial_adapter and read_statement.
Status keep_start(const FederationConfig& config, const std::filesystem::path& run_folder);

/// Returns the base model, adapter.start and `first_adapter`, which may be empty. Errors: those of
/// read_statement.
Result<std::vector<privacy::Dependency>> initial_dependencies(
    const FederationConfig& config, const std::filesystem::path& first_adapter);

/// A run without noise of its own claims no privacy, so it accepts every model.
privacy::NotPrivate decision_on_privacy(const FederationConfig& config, bool is_joining);

/// Warns if the start was trained with examples that the run lacks.
/// Errors: those of read_adapter_record.
Result<std::vector<Notice>> start_adapter_warnings(const FederationConfig& config);

/// Refuses a new run whose `first_adapter`, or else its adapter.start, records another base model.
/// Errors: mismatch, those of read_adapter_record.
Status check_base_of_start(const FederationConfig& config,
                           const std::filesystem::path& first_adapter);

}  // namespace hippocrypt::federation
