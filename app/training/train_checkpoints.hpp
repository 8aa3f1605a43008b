#pragma once
// What a run of `train` must keep unchanged to be resumed.

#include "app/training/train_run.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/client/training/local_plan.hpp"

namespace hippocrypt::app {

struct TrainingStart {
  federation::Checkpoint state;  ///< of a new run, only the settings
  federation::LocalPlan plan;
};

/// Makes the hospital's plan, and loads the newest checkpoint of a resumed run. Errors: those of
/// make_local_plan and CheckpointStore::load_latest; mismatch (other settings, or no step is left).
Result<TrainingStart> training_start(const TrainOptions& options, const model::ModelBundle& bundle);

}  // namespace hippocrypt::app
