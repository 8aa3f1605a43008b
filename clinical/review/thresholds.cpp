#include "clinical/review/thresholds.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "privacy/audit/statistics.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the numbers of answers at which a sequence of tests begins, with their shares of the
/// risk. A test of few answers fails at one unlucky error, and a test of many fails for a hard
/// field.
std::map<std::size_t, double> sequence_starts(std::size_t answers, std::size_t needed) {
  if (answers / 5 >= 2 * needed) return {{answers / 5, 0.25}, {answers / 2, 0.75}};
  if (answers / 2 >= 2 * needed) return {{answers / 2, 1}};
  return {{std::max(needed, answers * 7 / 10), 1}};
}

/// Filled cells are harder to get right, so they get most of the risk. If one kind of answer is too
/// rare to pass its test, the commoner one gets all of it.
double risk_for_blanks(std::size_t filled, std::size_t blanks, double target) {
  constexpr double usual = threshold_risk / 5;
  if (blanks >= patients_needed(target, usual) &&
      filled >= patients_needed(target, threshold_risk - usual))
    return usual;
  return blanks > filled ? threshold_risk : 0;
}

struct Passed {
  double threshold = 1;
  std::size_t answers = 0;
};

/// Takes answers that are no guesses, the surest first. This is Learn then Test (Angelopoulos et
/// al., arXiv:2110.01052) with exact binomial tests in a fixed sequence. Each start has a part of
/// the risk, which a test passes on only if it succeeds.
Passed lowest_passed(const std::vector<ScoredAnswer>& answers, double target, double risk) {
  Passed passed;
  if (answers.empty() || risk == 0) return passed;
  // Nothing is known about answers that are much less sure than any of these.
  const double lowest =
      std::max(guess_confidence, std::min(target, answers.back().confidence - 0.01));
  AnswerTally tally;
  const auto starts = sequence_starts(answers.size(), patients_needed(target, risk));
  double level = 0;
  for (std::size_t count = 1; count <= answers.size(); ++count) {
    tally.add(answers[count - 1]);
    if (starts.contains(count)) level += risk * starts.at(count);
    // Given the first confidence that is left out, those above it are an independent sample.
    const double next = count < answers.size() ? answers[count].confidence : lowest;
    if (level == 0 || next == answers[count - 1].confidence) continue;
    if (privacy::audit::binomial_at_least(tally.trials(), target, tally.successes()) <= level) {
      passed = {next, count};
    } else {
      level = 0;
    }
  }
  return passed;
}

}  // namespace

void AnswerTally::add(const ScoredAnswer& answer) {
  ++cases_;
  right_ += answer.is_right ? 1U : 0U;
  squares_ += 1 + (answer.patient == 0 ? 0 : 2 * of_patients_[answer.patient]++);
}

std::size_t patients_needed(double target, double risk) {
  return static_cast<std::size_t>(std::ceil(std::log(risk) / std::log(target)));
}

void sort_by_confidence(std::vector<ScoredAnswer>& answers) {
  std::ranges::stable_sort(answers, std::greater{}, &ScoredAnswer::confidence);
}

Threshold accuracy_threshold(std::vector<ScoredAnswer> answers, double target) {
  sort_by_confidence(answers);
  Threshold found{.cases = answers.size()};
  std::set<std::size_t> seen;
  std::vector<ScoredAnswer> filled, blanks;
  for (const ScoredAnswer& one : answers) {
    found.patients += one.patient == 0 || seen.insert(one.patient).second ? 1U : 0U;
    if (one.confidence > guess_confidence) (one.is_blank ? blanks : filled).push_back(one);
  }
  const double risk_of_blanks = risk_for_blanks(filled.size(), blanks.size(), target);
  const Passed of_filled = lowest_passed(filled, target, threshold_risk - risk_of_blanks);
  const Passed of_blanks = lowest_passed(blanks, target, risk_of_blanks);
  found.value = of_filled.threshold;
  found.for_blanks = of_blanks.threshold;
  found.passing = of_filled.answers + of_blanks.answers;
  found.passing_blanks = of_blanks.answers;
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
