#pragma once
// What `eval` says about answering only when sure: the shares at each accuracy, and the checks.

#include "app/inference/pipeline/pipeline.hpp"
#include "app/inference/review/review_options.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::app {

/// Returns the lists "answered" and "in_use" of task/scoring/README.md, and warns of a target
/// that is missed in use. With a target in `options`, it first stores the notes' scores. Errors:
/// those of review_goal, store_scores and ReviewQueue.
Result<task::Report> answer_trade(const ReviewOptions& options, const Pipeline& pipeline,
                                  const task::ScoredNotes& scored, bool are_own,
                                  const task::ScoredModel& answered, ProgressListener& progress);

}  // namespace hippocrypt::app
