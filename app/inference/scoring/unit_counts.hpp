#pragma once
// Computes each patient's exact counts for a private evaluation.

#include <span>
#include <vector>

#include "federation/client/evaluation/scored_units.hpp"
#include "model/tokenizer/tokenizer.hpp"
#include "task/task.hpp"

namespace hippocrypt::app {

/// Errors: unsupported (the hospital lacks the whole model).
Status check_can_score(const federation::FederationConfig& config);

/// Is a federation::UnitScorer. It computes locally, because requests would show a blind server how
/// long notes and answers are. Each unit is a batch of its own, so that not even rounding depends
/// on another. Errors: cancelled, and those of opening the model.
Result<federation::UnitCounts> score_units(const federation::FederationConfig& config,
                                           model::LoraAdapter adapter,
                                           const federation::ScoredUnits& units,
                                           const std::atomic<bool>& stop,
                                           const std::function<void(std::size_t done)>& on_unit,
                                           const std::shared_ptr<GradientEngine>& engine);

/// Returns the notes of a unit that are scored: of those with an answer, in the order of their
/// hashes, as many as reach training.max_patient_tokens. For a task without answers, one empty
/// document stands for the whole unit.
task::Documents documents_to_score(const federation::FederationConfig& config,
                                   const model::Tokenizer& tokenizer,
                                   std::span<const notes::Note> unit);

inline task::Request scoring_request(const federation::FederationConfig& config) {
  return {.task = config.task, .loss_clip = config.evaluation.clip};
}

}  // namespace hippocrypt::app
