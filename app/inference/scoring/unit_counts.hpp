#pragma once
// Computes each patient's exact counts for a private evaluation.

#include <span>
#include <vector>

#include "clinical/pipeline/mention_coder.hpp"
#include "federation/client/evaluation/scored_units.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/tokenizer/tokenizer.hpp"
#include "task/task.hpp"

namespace hippocrypt::app {

/// Errors: unsupported (the hospital lacks the whole model).
Status check_can_score(const federation::FederationConfig& config);

/// Returns the scorer of one run. It computes locally, because requests would show a blind server
/// how long notes and answers are. Each unit is a batch of its own, so that not even rounding
/// depends on another. As long as only a head changes, the encoder reads each note once. A count of
/// codes needs the `coder` of check_count_details. Errors: cancelled, and those of opening the
/// model.
federation::UnitScorer unit_scorer(std::optional<MentionCoder> coder);

/// Returns the notes of a unit that are scored: of those with an answer, in the order of their
/// hashes, as many as reach training.max_patient_tokens. For a task without answers, one empty
/// document stands for the whole unit.
task::Documents documents_to_score(const federation::FederationConfig& config,
                                   const model::Tokenizer& tokenizer,
                                   std::span<const notes::Note> unit);

/// A decoder's facts count at any confidence, so that hospitals with earlier releases count alike.
inline task::Request scoring_request(const federation::FederationConfig& config) {
  return {
      .task = config.task,
      .threshold = federation::Parts{config}.readout().generates ? 0 : task::trained_head_threshold,
      .loss_clip = config.evaluation.clip};
}

}  // namespace hippocrypt::app
