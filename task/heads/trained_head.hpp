#pragma once
// Applies a head that one of our runs has trained. The model must have a trained_head().

#include <memory>

#include "task/prediction.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

std::unique_ptr<Predictor> make_head_predictor(TaskModel& model, const Request& request);

/// Returns the head's loss, summed over the rows of the sequences. Errors: the model's; not_finite.
Result<double> summed_head_loss(TaskModel& model, std::span<const TokenSequence> sequences);

}  // namespace hippocrypt::task
