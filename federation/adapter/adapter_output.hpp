#pragma once
// What comes out of a training, as a folder that other software reads.

#include <filesystem>
#include <vector>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// Keeps what the public settings say about a run that begins or resumes. Errors: those of
/// read_model_statement and write_run_plan.
Status keep_run_plan(const FederationConfig& config, const std::filesystem::path& run_folder);

/// Returns what the public settings say about a run. Nothing is known of its hospitals yet.
StatedRun planned_run(const FederationConfig& config, const std::string& run,
                      const std::filesystem::path& run_folder);

/// Fits the run's bound to what is known of its hospitals, and derives its planned epsilon.
StatedRun concluded_run(StatedRun run);

/// Adds the count of evaluation.count_first, which one consent covers together with the training.
void add_planned_count(const FederationConfig& config, AdapterStatement& history);

/// Returns the statement that a new run will give its model, as far as the settings tell, and the
/// forecast ledgers of `hospitals` if any are given.
privacy::Statement planned_statement(const FederationConfig& config,
                                     AdapterStatement inherited = {},
                                     std::vector<StatedHospital> hospitals = {});

/// Writes an adapter in PEFT's layout, with the runs of its base model and then those of
/// `statement` as its statement. Errors: those of save_lora_adapter, read_model_statement and
/// write_statement.
Status write_adapter(const FederationConfig& config, const model::LoraAdapter& adapter,
                     const AdapterStatement& statement, const std::filesystem::path& folder);

/// Does the same with the last values of a run that started from `start`.
Status write_adapter(const FederationConfig& config, model::LoraAdapter start,
                     const std::vector<float>& values, const AdapterStatement& statement,
                     const std::filesystem::path& folder);

}  // namespace hippocrypt::federation
