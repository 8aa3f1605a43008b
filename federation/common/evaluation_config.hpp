#pragma once
// The section [evaluation], and the counts that a hospital sends for each kind of task.

#include <cstddef>
#include <cstdint>

#include "notes/task.hpp"

namespace hippocrypt::federation {

enum class ScoredSplit : std::uint8_t { heldout, all };
inline const char* to_string(ScoredSplit split) {
  return split == ScoredSplit::all ? "all" : "heldout";
}

struct EvaluationConfig {
  double epsilon = 0;          ///< of all evaluations of the run together; 0: there are none
  std::uint32_t every = 0;     ///< rounds; 0: only before and after training
  std::uint32_t patience = 0;  ///< evaluations without a gain that end the run; 0: none do
  double clip = 0;             ///< L2 bound on one unit's counts; 0: derived from the task
  bool only = false;           ///< the run trains nothing
  ScoredSplit split = ScoredSplit::heldout;
  double noise_multiplier = 0;  ///< of each evaluation; derived from epsilon

  bool is_enabled() const { return epsilon > 0; }
  /// Returns whether the adapter is scored that `done` of a run's `rounds` have trained.
  bool is_due(std::uint32_t done, std::uint32_t rounds) const {
    return is_enabled() && (done == 0 || done == rounds || (every > 0 && done % every == 0));
  }
  /// Returns the number of evaluations in a run that does not stop early.
  std::uint32_t count(std::uint32_t rounds) const {
    if (!is_enabled()) return 0;
    if (rounds == 0) return 1;
    return 2 + (every > 0 ? (rounds - 1) / every : 0);
  }
};

enum class CountKind : std::uint8_t {
  loss,       ///< a unit's mean loss up to the clip, and what that leaves of the clip
  facts,      ///< true, false and missed facts
  confusion,  ///< notes by true label (row) and predicted label (column)
  labels      ///< true, false and missed predictions of each label in turn
};

struct CountLayout {
  /// Every cell gets noise, so a larger confusion matrix would drown the measure.
  static constexpr std::size_t most_confusion_labels = 12;

  CountKind kind = CountKind::loss;
  std::size_t labels = 0;

  static CountLayout of(const notes::Task& task) {
    if (task.type == notes::TaskType::extraction) return {CountKind::facts};
    if (task.type != notes::TaskType::classification) return {CountKind::loss};
    const bool has_matrix = !task.multi_label && task.labels.size() <= most_confusion_labels;
    return {has_matrix ? CountKind::confusion : CountKind::labels, task.labels.size()};
  }
  std::size_t size() const {
    if (kind == CountKind::loss) return 2;
    if (kind == CountKind::facts) return 3;
    return labels * (kind == CountKind::confusion ? labels : 3);
  }
};

}  // namespace hippocrypt::federation
