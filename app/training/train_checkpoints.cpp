#include "app/training/train_checkpoints.hpp"

#include <algorithm>

#include "app/records/runs/run_summary.hpp"
#include "base/file.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/data/task_windows.hpp"
#include "federation/common/run_record.hpp"
#include "model/core/model_fingerprint.hpp"

namespace hippocrypt::app {
namespace {

bool is_of_evaluation(const federation::Setting& setting) {
  return setting.key.starts_with("evaluation.");
}

/// Whether the run can go on with `settings` and has something left to do. Errors: mismatch.
Status check_checkpoint(const TrainOptions& options, const federation::Checkpoint& checkpoint,
                        const std::vector<federation::Setting>& settings) {
  const bool has_adapter = is_there(*options.resume / "adapter" / "adapter_model.safetensors");
  const std::string going_on =
      "; to continue from its adapter, give the new run --set " +
      shell_word("adapter.start=" + std::filesystem::absolute(*options.resume).string());
  if (const Status same = federation::check_same_settings(checkpoint.settings, settings); !same) {
    return same.error().with_detail(same.error().detail + (has_adapter ? going_on : ""));
  }
  const auto& run = options.config.run;
  const bool has_steps_left =
      checkpoint.steps_done < std::uint64_t{run.rounds} * run.steps_per_round;
  const auto record = federation::load_run_record(*options.resume);
  if (options.config.keeps_best() && has_steps_left && record &&
      record->status == federation::RunStatus::finished) {
    return Error{Errc::mismatch, options.resume->string() +
                                     " has finished; start a new run without --resume" + going_on};
  }
  // It may have been killed between its last checkpoint and its adapter.
  if (has_steps_left || !has_adapter) return {};
  return Error{Errc::mismatch, options.resume->string() + " has taken all of its " +
                                   std::to_string(checkpoint.steps_done) +
                                   " steps; start a new run without --resume" + going_on};
}

}  // namespace

Result<TrainingStart> training_start(const TrainOptions& options,
                                     const model::ModelBundle& bundle) {
  const federation::FederationConfig& config = options.config;
  federation::Checkpoint state;
  if (options.resume) {
    const federation::CheckpointStore store{*options.resume / "checkpoints", 1};
    HIPPOCRYPT_TRY(state, store.load_latest());
  }
  HIPPOCRYPT_TRY(auto plan,
                 make_local_plan(config, options.hospital, federation::text_codec(bundle),
                                 bundle.model.config, options.resources.notes.get()));
  auto settings = federation::run_settings(config, options.hospital);
  const Hash256 weights = bundle.part ? model_identity(bundle.part->weights, bundle.model.client)
                                      : model_identity(bundle);
  settings.push_back(federation::weights_setting(weights));
  settings.push_back({federation::notes_content_key, to_hex(plan.data.fingerprint)});
  if (config.task.is_declared()) settings.push_back(federation::windows_setting(plan.data.train));
  if (config.evaluation.is_enabled())
    std::ranges::copy_if(federation_settings(config), std::back_inserter(settings),
                         is_of_evaluation);
  if (const auto& notes = options.resources.notes)
    notes->restore_fingerprints(options.hospital, settings);
  if (options.resume) {  // The journal of steps is bound to the list with which the run began.
    HIPPOCRYPT_TRY_VOID(check_checkpoint(options, state, settings));
  } else {
    state.settings = std::move(settings);
  }
  return TrainingStart{std::move(state), std::move(plan)};
}

}  // namespace hippocrypt::app
