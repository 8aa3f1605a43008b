#pragma once
// The earlier states that a run keeps, as adapters: checkpoints/step_N.ckpt of `train`, and
// global/round_N.bin of a simulation or an aggregator.

#include <filesystem>
#include <span>
#include <string>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/state/checkpoint.hpp"
#include "federation/common/run_record.hpp"
#include "hippocrypt/result.hpp"
#include "model/files/adapter_file.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::app {

/// Returns whether `path` is named like such a file, whether or not it exists.
bool is_run_checkpoint(const std::filesystem::path& path);

/// Returns the folder of the run that a checkpoint lies in.
std::filesystem::path run_of_checkpoint(const std::filesystem::path& file);

/// Returns the end of an error's sentence, which names the checkpoints that a run has kept.
std::string kept_checkpoints_advice(const std::filesystem::path& run_folder);

/// Returns the newest checkpoint or model of a round. Errors: not_found.
Result<std::filesystem::path> newest_kept_file(const std::filesystem::path& run_folder);

/// Reads the trained values and the settings of either kind of file. Errors: those of
/// decode_checkpoint and RunStore::load_global; not_found (it has left its run's folder).
Result<federation::Checkpoint> load_stored_state(const std::filesystem::path& file);

/// All of it comes from the run's folder, since the run's own files may have changed or gone.
struct RunCheckpoint {
  federation::Checkpoint state;
  federation::FederationConfig config;  ///< has only the settings that decide the result
  model::LoraAdapter first;             ///< has the frozen factors, which no checkpoint holds

  /// Returns the adapter with these values, which are those of any round of the run.
  model::LoraAdapter adapter_with(std::span<const float> values) const;
};

/// Errors: those of load_stored_state and make_initial_adapter; mismatch (a model of other shapes);
/// not_found (it has a task, but has left its run's folder).
Result<RunCheckpoint> open_run_checkpoint(const std::filesystem::path& file,
                                          const model::ModelConfig& shape);
/// Returns the adapter of that checkpoint. Errors: the same.
Result<model::AdapterFolder> read_run_checkpoint(const std::filesystem::path& file,
                                                 const model::ModelConfig& shape);

/// Returns a statement for all steps that the checkpoint's run has taken so far, which is an upper
/// bound for each of its states. Errors: those of read_statement, load_run_record and read_budgets.
Result<federation::AdapterStatement> statement_of_steps(const std::filesystem::path& file,
                                                        const std::string& base_model);
/// Adds a caveat to that statement unless the checkpoint is the result of a finished run, because
/// exact scores may have chosen it. Errors: the same.
Result<federation::AdapterStatement> checkpoint_statement(const std::filesystem::path& file,
                                                          const std::string& base_model);

struct KeptModel {
  std::filesystem::path file;
  std::uint32_t rounds = 0;  ///< that were complete
};

/// Returns that of newest_kept_file(). Errors: not_found (nothing was trained), and those of
/// decode_checkpoint.
Result<KeptModel> last_kept_model(const std::filesystem::path& run_folder,
                                  const federation::RunRecord& record);

}  // namespace hippocrypt::app
