#pragma once
// Extracts with a list of terms in the place of a model, or beside one.

#include "task/prediction.hpp"

namespace hippocrypt::task {

/// Returns the list's task with the kinds of `flags`. Errors: invalid_config.
Result<TaskConfig> task_of_list(const TermList& list, const TaskConfig& flags);

/// Finds request.terms, and lets request.assertion_model judge them.
std::unique_ptr<Predictor> list_predictor(const Request& request);

/// Errors: invalid_config (the model has no head that we trained, or lacks a kind of the list).
Status check_list_beside(const TermList& list, const TaskModel& model);

}  // namespace hippocrypt::task
