#pragma once
// Scores a classifier on held-out patients for its thresholds, and keeps that in its review queue.

#include "inference/pipeline/pipeline.hpp"
#include "inference/review/triage.hpp"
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

/// Errors: invalid_config (the model's run has trained on some of the notes).
Status check_untrained(const PipelineModels& models, const task::ScoredNotes& scored);
/// Errors: invalid_config (thresholds have chosen or labelled some of the notes).
Status check_unchosen(const task::ScoredNotes& scored);

/// Takes one case of each patient, or one of its notes. What `answered` holds is not computed
/// again. Errors: those of Pipeline::predict.
Result<HeldoutScores> heldout_scores(const Pipeline& pipeline, const task::ScoredNotes& scored,
                                     const task::ScoredModel& answered, bool by_case,
                                     ProgressListener& progress);

/// Stores these notes' scores, from which all later thresholds are derived. Errors: invalid_config
/// (there is no place for them); those of check_unchosen, heldout_scores and ReviewQueue::store.
Result<ReviewQueue> store_scores(const ReviewOptions& options, const Pipeline& pipeline,
                                 const task::ScoredNotes& scored, const task::ScoredModel& answered,
                                 ProgressListener& progress);

/// Gives the models thresholds and their mark if the options have a target. Without stored scores,
/// it scores the run's held-out patients first. Errors: those of review_goal, store_scores and
/// read_scored_notes; mismatch (the stored scores are another model's).
Status add_triage(const ReviewOptions& options, const task::Request& request, bool by_case,
                  PipelineModels& models, ProgressListener& progress,
                  const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
