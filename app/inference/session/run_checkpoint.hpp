#pragma once
// The earlier states that a run keeps, as adapters: checkpoints/step_N.ckpt of `train`, and
// global/round_N.bin of a simulation or an aggregator.

#include <filesystem>
#include <span>
#include <string>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/run_record.hpp"
#include "hippocrypt/result.hpp"
#include "model/files/adapter_file.hpp"

namespace hippocrypt::app {

/// Returns whether `path` is named like such a file, whether or not it exists.
bool is_run_checkpoint(const std::filesystem::path& path);

/// Returns the folder of the run that a checkpoint lies in.
std::filesystem::path run_of_checkpoint(const std::filesystem::path& file);

/// Returns the end of an error's sentence, which names the checkpoints that a run has kept.
std::string kept_checkpoints_advice(const std::filesystem::path& run_folder);

/// Returns the checkpoint's adapter for a model of this shape. Any `other_values`, of another round
/// of the same run, replace its trained values. Errors: those of decode_checkpoint,
/// RunStore::load_global and make_initial_adapter; malformed (its settings); mismatch (a model of
/// other shapes); not_found (it has a task, but has left its run's folder).
Result<model::AdapterFolder> read_run_checkpoint(const std::filesystem::path& file,
                                                 const model::ModelConfig& config,
                                                 std::span<const float> other_values = {});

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

/// Returns the newest checkpoint or model of a round. Errors: not_found (nothing was trained), and
/// those of decode_checkpoint.
Result<KeptModel> last_kept_model(const std::filesystem::path& run_folder,
                                  const federation::RunRecord& record);

}  // namespace hippocrypt::app
