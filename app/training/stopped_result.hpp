#pragma once
// Chooses the model of a stopped run from what its folder holds, by the rules with which a run that
// ends by itself chooses: BestModel::choose without noise, and EvaluationTracker::choose.

#include <filesystem>
#include <optional>
#include <vector>

#include "federation/common/run_record.hpp"
#include "federation/evaluation/evaluation_result.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct StoppedResult {
  std::vector<float> values = {};  ///< of the best round; empty if the last state is the result
  std::optional<federation::EvaluationResult> evaluation = {};  ///< if its scores have chosen
};

/// `record` counts the rounds of the run's last state. If the held-out loss chooses another round,
/// it gets that round and its losses. Errors: those of reading the run's folder.
Result<StoppedResult> choose_stopped_result(const std::filesystem::path& run_folder,
                                            federation::RunRecord& record);

}  // namespace hippocrypt::app
