#pragma once
// Scores assertions apart from finding: only marked mentions that were also found are compared.

#include "clinical/annotations/fact_scores.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::task {

struct AssertionCounts {
  std::size_t marked = 0, compared = 0;   ///< mentions
  notes::CountsByKind by_assertion = {};  ///< "present" stands for a mention without any

  /// Compares each marked mention with the found one of its bare kind that is at the same place, or
  /// else overlaps it.
  void add(std::span<const notes::Mention> there, std::span<const notes::Mention> found,
           double threshold);
};

/// Returns a table, and the fields that clinical/heads/README.md describes for one model.
Report assertion_report(const ScoredModel& model);

}  // namespace hippocrypt::task
