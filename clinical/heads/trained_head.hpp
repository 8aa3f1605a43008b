#pragma once
// Applies a head that one of our runs has trained. The model must have a trained_head().

#include <memory>

#include "task/prediction.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

std::unique_ptr<Predictor> make_head_predictor(TaskModel& model, const Request& request);

/// Takes any model, which the message calls `name`. Errors: invalid_config.
Status check_assertion_head(const TaskModel& model, const std::string& name);

/// Gives the facts that were found in each document the assertions that the model decides on.
/// Errors: those of Predictor::predict.
Status judge_assertions(TaskModel& model, const Request& request,
                        std::span<const Document> documents, Predictions& found,
                        ProgressListener& progress, const std::atomic<bool>& stop);

/// Returns the head's loss, summed over the rows of the sequences. Errors: the model's; not_finite.
Result<double> summed_head_loss(TaskModel& model, std::span<const TokenSequence> sequences);

}  // namespace hippocrypt::task
