#pragma once
// Thresholds with a finite-sample bound (docs/how-to/review.md). Each entry of an input must come
// from another patient, whom the model has not learned from.

#include <cstddef>
#include <vector>

namespace hippocrypt::app {

/// A threshold misses its target with at most this probability, over the draw of the patients.
inline constexpr double threshold_risk = 0.05;

struct ScoredAnswer {
  double confidence = 0;
  bool is_right = false;
};

struct Threshold {
  double value = 1;
  std::size_t patients = 0;
  std::size_t passing = 0;  ///< patients on the side of the threshold that the target is about
};

/// Returns how many patients a target between 0 and 1 takes if none of them shows an error.
std::size_t patients_needed(double target);

/// Puts the surest answers first.
void sort_by_confidence(std::vector<ScoredAnswer>& answers);

/// Answers whose confidence is above the threshold have this accuracy. It is 1 if none qualifies.
Threshold accuracy_threshold(std::vector<ScoredAnswer> answers, double target);

/// Takes a label's probabilities in cases that have it. This share of such cases reaches the
/// threshold, which is 0 with too few patients.
Threshold recall_threshold(std::vector<double> probabilities, double target);

}  // namespace hippocrypt::app
