#pragma once
// The tasks as a decoder answers them: by writing text after a prompt.

#include "task/task.hpp"

namespace hippocrypt::task {

const Task& generated_text();
const Task& generated_facts();
const Task& generated_labels();
const Task& generated_answers();

/// Returns the most tokens of a prompt for facts. Its answer needs about two thirds as many.
inline std::size_t longest_fact_prompt(const TaskModel& model) {
  return model.config()->max_context * 3 / 5;
}

/// Errors: invalid_config (no kinds, or one that is no text).
Result<std::unique_ptr<Predictor>> make_fact_finder(TaskModel& model, const Request& request);

/// Errors: invalid_config (two labels have the same tokens, or the template and the labels leave no
/// room in the model's context), those of the tokenizer.
Result<std::unique_ptr<Predictor>> make_classifier(TaskModel& model, const Request& request);

}  // namespace hippocrypt::task
