#pragma once
// What a run of `train` must keep to be resumed.

#include <vector>

#include "app/training/train_run.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::app {

std::vector<federation::Setting> train_settings(const TrainOptions& options,
                                                const model::ModelBundle& bundle,
                                                const federation::LocalPlan& plan,
                                                const federation::TextCodec& codec);

Hash256 hash_of_settings(const std::vector<federation::Setting>& settings);

}  // namespace hippocrypt::app
