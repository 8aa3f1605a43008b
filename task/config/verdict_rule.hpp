#pragma once
// The one rule that says whether training has helped. It takes only intervals, so it serves exact
// scores in a hospital as well as noisy sums at the aggregator.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "task/config/counts.hpp"

namespace hippocrypt::task {

/// With fewer patients, not even a gain for each of them is significant at 5 %.
inline constexpr std::size_t least_judged_patients = 6;

/// Holds the 95 % interval of how much better one model is than another on the same notes.
struct ScoreGain {
  double low = 0, high = 0;
  std::optional<std::size_t> patients = {};  ///< is set if the interval comes from resampling them

  static ScoreGain around(double gain, double margin) { return {gain - margin, gain + margin}; }

  bool has_enough_patients() const { return !patients || *patients >= least_judged_patients; }
  bool is_better() const { return has_enough_patients() && low > 0; }
  bool is_worse() const { return has_enough_patients() && high < 0; }
  bool is_clear() const { return is_better() || is_worse(); }
};

struct TrainingGains {
  CountKind task_measure = CountKind::loss;  ///< is the task's, even if only the loss was measured
  std::optional<ScoreGain> over_start = {};  ///< empty: no score of the start can be compared
  std::vector<ScoreGain> over_baselines = {};
  bool has_higher_loss = false;   ///< says that the held-out loss has clearly risen
  bool has_less_content = false;  ///< says that written answers have less content than the start's
};

enum class TrainingOutcome : std::uint8_t { helped, unclear, worse };

/// Training has helped if the model clearly beats its start and every baseline of its task, and
/// has lost no content. It has made the model worse if the start clearly beats it.
TrainingOutcome outcome_of(const TrainingGains& gains);

/// Returns "helped", "unclear" or "worse", which files store.
const char* outcome_name(TrainingOutcome outcome);

/// Returns the words that open a verdict, such as "Training helped".
const char* verdict_opening(TrainingOutcome outcome);

}  // namespace hippocrypt::task
