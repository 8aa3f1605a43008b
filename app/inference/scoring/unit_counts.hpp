#pragma once
// Computes each patient's exact counts for a private evaluation.

#include <span>
#include <vector>

#include "app/inference/scoring/label_scores.hpp"
#include "federation/client/evaluation/scored_units.hpp"
#include "model/tokenizer/tokenizer.hpp"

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
                                           const std::function<void(std::size_t done)>& on_unit);

/// Returns the notes of a unit that extraction or classification scores: of those with an answer,
/// in the order of their hashes, as many as reach training.max_patient_tokens.
std::vector<notes::Note> notes_to_score(const federation::FederationConfig& config,
                                        const model::Tokenizer& tokenizer,
                                        std::span<const notes::Note> unit);

/// Adds one note's true and chosen labels to the counts.
void add_label_counts(const federation::CountLayout& layout, const LabelCase& note,
                      std::span<float> counts);

}  // namespace hippocrypt::app
