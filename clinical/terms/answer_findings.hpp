#pragma once
// Counts the findings of a user's list that written answers get right and wrong.

#include "task/scoring/report.hpp"

namespace hippocrypt::task {

/// A finding counts once for each answer. The first three are those that the reference affirms.
struct FindingCounts {
  std::size_t right = 0;
  std::size_t missed = 0;    ///< The answer does not mention it.
  std::size_t negated = 0;   ///< The answer denies it.
  std::size_t extra = 0;     ///< The answer and the input affirm it, and the reference does not.
  std::size_t invented = 0;  ///< Only the answer affirms it.

  double f1() const;
};

FindingCounts count_findings(const ListedFindings& list, const ScoredModel& answered);

}  // namespace hippocrypt::task
