#pragma once
// Answers with a head that has name features, and finds the evidence of each answer.

#include "task/prediction.hpp"

namespace hippocrypt::task {

std::unique_ptr<Predictor> make_name_predictor(TaskModel& model, const Request& request);

/// Gives `all`, which has the pooled logits of the linear part, the probabilities and the evidence
/// of the case that these notes are. Returns false if they were read without name features.
bool answer_case_by_names(std::span<const Prediction> notes, Prediction& all);

}  // namespace hippocrypt::task
