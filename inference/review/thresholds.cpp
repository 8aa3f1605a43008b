#include "inference/review/thresholds.hpp"

#include <algorithm>
#include <cmath>

#include "privacy/audit/statistics.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the numbers of answers at which a sequence of tests begins. A test of few answers fails
/// at one unlucky error, and a test of many fails for a hard field, so there are several.
std::vector<std::size_t> sequence_starts(std::size_t patients, std::size_t needed) {
  std::vector<std::size_t> starts;
  for (const std::size_t percent : {15U, 40U, 70U}) {
    if (patients * percent / 100 >= 2 * needed) starts.push_back(patients * percent / 100);
  }
  if (starts.empty()) starts.push_back(std::max(needed, patients * 7 / 10));
  return starts;
}

}  // namespace

std::size_t patients_needed(double target) {
  return static_cast<std::size_t>(std::ceil(std::log(threshold_risk) / std::log(target)));
}

void sort_by_confidence(std::vector<ScoredAnswer>& answers) {
  std::ranges::stable_sort(answers, std::greater{}, &ScoredAnswer::confidence);
}

// This is Learn then Test (Angelopoulos et al., arXiv:2110.01052) with exact binomial tests in a
// fixed sequence. Each start has a part of the risk, which a test passes on only if it succeeds.
Threshold accuracy_threshold(std::vector<ScoredAnswer> answers, double target) {
  sort_by_confidence(answers);
  Threshold found{1, answers.size()};
  const auto starts = sequence_starts(answers.size(), patients_needed(target));
  double level = 0;
  for (std::size_t count = 1, right = 0; count <= answers.size(); ++count) {
    if (answers[count - 1].is_right) ++right;
    if (std::ranges::count(starts, count) > 0)
      level += threshold_risk / static_cast<double>(starts.size());
    // Given the first confidence that is left out, those above it are an independent sample.
    const double next = count < answers.size() ? answers[count].confidence : 0;
    if (level == 0 || next == answers[count - 1].confidence) continue;
    if (privacy::audit::binomial_at_least(count, target, right) <= level) {
      found = {next, answers.size(), count};
    } else {
      level = 0;
    }
  }
  return found;
}

// The order statistic is a distribution-free tolerance limit. Recall only falls as the threshold
// rises, so the search needs no correction.
Threshold recall_threshold(std::vector<double> probabilities, double target) {
  std::ranges::sort(probabilities);
  const std::size_t all = probabilities.size();
  Threshold found{0, all};
  for (std::size_t missed = 0; missed < all; ++missed) {
    if (privacy::audit::binomial_at_least(all, target, all - missed) > threshold_risk) break;
    found = {probabilities[missed], all, all - missed};
  }
  return found;
}

}  // namespace hippocrypt::app
