#pragma once
// Gives the verdict on a model from its scores and its start's, which are paired by patient.

#include <optional>
#include <string>

#include "task/scoring/measure.hpp"

namespace hippocrypt::task {

struct LossChange {
  double before = 0, after = 0;
};

struct JudgedScores {
  TaskMeasure model;  ///< includes its baselines
  /// Is measured on the same notes, and named in its member `model`. Without it, the verdict only
  /// states the score.
  std::optional<TaskMeasure> start = {};
  bool is_start_lost = false;  ///< says that `start` only stands in for the real one
  std::optional<LossChange> higher_loss = {};  ///< is set if the run's loss has clearly risen
  bool are_heldout = true;
  std::size_t sampled_from = 0;     ///< counts all cases if only a sample of them was scored
  std::size_t unknown_answers = 0;  ///< counts the inputs that were left out for lack of an answer
};

struct Judgement {
  TrainingOutcome outcome = TrainingOutcome::unclear;
  std::string finding = {};  ///< gives the figures, without an opening or a final full stop
  bool is_comparison = true;
  bool is_by_loss = false;  ///< says that the loss has decided, and not the task's measure

  /// Returns the whole verdict, which opens with the outcome if it is a comparison.
  std::string sentence() const;
};

/// Runs and `eval` both call this, so they agree on the same notes.
Judgement judge(const TaskConfig& task, const JudgedScores& scores);

/// Follows a finding that compares with a stand-in for the start.
inline constexpr const char* lost_start_remark =
    ". The adapter builds on earlier training, and its own start is not here to compare with";

/// Follows a finding if inputs were left out for lack of an answer, and is otherwise empty.
std::string unknown_answers_remark(std::size_t count);

/// Returns the words that end the clause about a change, which are empty if it is clear.
std::string doubt_about(const ScoreGain& gain);

}  // namespace hippocrypt::task
