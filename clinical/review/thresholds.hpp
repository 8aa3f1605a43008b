#pragma once
// Thresholds with a finite-sample bound (docs/how-to/review.md). Their input must come from
// patients whom the model has not learned from.

#include <cstddef>
#include <map>
#include <vector>

namespace hippocrypt::app {

/// A threshold misses its target with at most this probability, over the draw of the patients.
inline constexpr double threshold_risk = 0.05;

struct ScoredAnswer {
  double confidence = 0;
  bool is_right = false;
  std::size_t patient = 0;  ///< counts from 1; 0 stands for a patient with no other case
  bool is_blank = false;    ///< The answer leaves its cell empty.
};

/// Up to this confidence, an answer is a guess.
inline constexpr double guess_confidence = 0.5;

/// Counts answers. One patient's cases may all be wrong together, so they count as fewer
/// independent trials: Kish's effective sample size, which is their number with one case each.
class AnswerTally {
 public:
  void add(const ScoredAnswer& answer);
  std::size_t cases() const { return cases_; }
  double accuracy() const { return static_cast<double>(right_) / static_cast<double>(cases_); }
  std::size_t trials() const { return cases_ * cases_ / squares_; }
  std::size_t successes() const { return right_ * trials() / cases_; }

 private:
  std::map<std::size_t, std::size_t> of_patients_;
  std::size_t cases_ = 0, right_ = 0, squares_ = 0;
};

struct Threshold {
  double value = 1;
  std::size_t patients = 0;
  std::size_t passing = 0;  ///< cases on the side of the threshold that the target is about
  std::size_t cases = patients;
  double for_blanks = 1;           ///< takes the place of `value` for an answer that is blank
  std::size_t passing_blanks = 0;  ///< are included in `passing`
};

/// Returns how many patients a target between 0 and 1 takes if none of them shows an error.
std::size_t patients_needed(double target, double risk = threshold_risk);

/// Puts the surest answers first.
void sort_by_confidence(std::vector<ScoredAnswer>& answers);

/// Answers whose confidence is above their threshold have this accuracy, the filled cells and the
/// blanks each by themselves. A threshold is 1 if no answer of its kind qualifies.
Threshold accuracy_threshold(std::vector<ScoredAnswer> answers, double target);

/// Takes a label's probabilities in cases that have it, one of each patient. This share of such
/// cases reaches the threshold, which is 0 with too few patients.
Threshold recall_threshold(std::vector<double> probabilities, double target);

}  // namespace hippocrypt::app
