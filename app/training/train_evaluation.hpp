#pragma once
// The aggregator's part of [evaluation], for a hospital that trains by itself. As in a federation,
// the adapter that a round began with is scored after that round, so both charge the ledger alike.

#include "federation/aggregator/evaluation_tracker.hpp"
#include "federation/client/hospital.hpp"

namespace hippocrypt::app {

/// Returns the file in which a run of `train` keeps its scores and its best adapter.
std::filesystem::path evaluation_state_file(const std::filesystem::path& run_folder);
/// Returns what EvaluationTracker::save has left in that file. Errors: io, tampered.
Result<Bytes> read_evaluation_state(const std::filesystem::path& file);

class TrainEvaluation {
 public:
  /// `hospital` must have an evaluator and outlive the object, whose state is kept in `file`.
  TrainEvaluation(federation::Hospital& hospital, std::filesystem::path file, OnNotice note);

  /// Continues from the file, if there is one. Errors: io, tampered, malformed.
  Status restore();
  /// Follows the round that has left `values`, and does nothing if an earlier process has done so.
  /// Returns whether training continues. Errors: io, those of PrivateEvaluator::answer.
  Result<bool> end_round(std::uint32_t round, const std::vector<float>& values,
                         const std::atomic<bool>& stop);
  /// Scores what is left after training. Errors: as above.
  Status finish(const std::vector<float>& values, const std::atomic<bool>& stop);
  const federation::EvaluationTracker& tracker() const { return tracker_; }

 private:
  Status score(std::uint32_t round, const std::atomic<bool>& stop);

  federation::Hospital& hospital_;
  std::filesystem::path file_;
  OnNotice note_;
  federation::EvaluationTracker tracker_;
  std::vector<float> round_start_;  ///< of the round under way
};

}  // namespace hippocrypt::app
