#include "task/config/verdict_rule.hpp"

#include <algorithm>

namespace hippocrypt::task {

TrainingOutcome outcome_of(const TrainingGains& gains) {
  if (!gains.over_start || !gains.over_start->is_clear()) {
    // A model that could not do the task at the start shows its damage only in the loss.
    return gains.has_higher_loss ? TrainingOutcome::worse : TrainingOutcome::unclear;
  }
  if (gains.over_start->is_worse()) return TrainingOutcome::worse;
  // ROUGE and the loss also improve when a model learns to give everybody the same answer.
  if (gains.task_measure == CountKind::rouge && gains.over_baselines.empty())
    return TrainingOutcome::unclear;
  const bool beats_all = std::ranges::all_of(gains.over_baselines, &ScoreGain::is_better);
  return beats_all && !gains.has_less_content ? TrainingOutcome::helped : TrainingOutcome::unclear;
}

const char* outcome_name(TrainingOutcome outcome) {
  if (outcome == TrainingOutcome::helped) return "helped";
  return outcome == TrainingOutcome::worse ? "worse" : "unclear";
}

const char* verdict_opening(TrainingOutcome outcome) {
  if (outcome == TrainingOutcome::helped) return "Training helped";
  if (outcome == TrainingOutcome::worse) return "Training made the model worse";
  return "It is unclear whether training helped";
}

}  // namespace hippocrypt::task
