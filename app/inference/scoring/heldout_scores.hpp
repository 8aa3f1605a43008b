#pragma once
// Scores a classifier on held-out patients for its thresholds, and keeps that in its review queue.

#include "app/inference/pipeline/pipeline.hpp"
#include "clinical/review/triage.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::app {

/// Passes on only notices, for a front end that shows no progress.
struct NoticeListener final : ProgressListener {
  explicit NoticeListener(OnNotice callback) : on_notice{std::move(callback)} {}
  void note(const Notice& notice) override { on_notice(notice); }
  OnNotice on_notice;
};

/// Returns the file that the options name, or else that of the model's run; empty without either.
std::filesystem::path review_file_of(const ReviewOptions& options, const PipelineModels& models);

/// Opens the queue with this model's scores, if it has any. Errors: those of ReviewQueue::open.
Result<ReviewQueue> queue_of_model(const ReviewOptions& options, const Pipeline& pipeline);

/// Errors: invalid_config (thresholds have chosen or labelled some of the notes).
Status check_unchosen(const task::ScoredNotes& scored);

/// Stores these notes' scores, from which all later thresholds are derived. They may be the run's
/// held-out notes, which `are_own`. Errors: invalid_config (there is no place for the scores, or
/// the model has learned from the notes or labelled them); those of check_unchosen,
/// answer_known_cases, cross_validate and ReviewQueue::store.
Result<ReviewQueue> store_scores(const ReviewOptions& options, const Pipeline& pipeline,
                                 const task::ScoredNotes& scored, bool are_own,
                                 const task::ScoredModel& answered, ProgressListener& progress);

/// Gives the models thresholds and their mark if the options have a target. Without stored scores,
/// it scores the run's held-out patients first. Errors: those of review_goal, store_scores and
/// read_scored_notes; mismatch (the file is about another task).
Status add_triage(const ReviewOptions& options, const task::Request& request, bool by_case,
                  PipelineModels& models, ProgressListener& progress,
                  const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
