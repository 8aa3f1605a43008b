#pragma once
// The tasks as an encoder answers them: with a head on its hidden states.

#include "task/task.hpp"

namespace hippocrypt::task {

const Task& tagged_facts();
const Task& pooled_labels();

/// Returns the task that a model's own head has learned, and warns if it has no label for words
/// outside mentions. Errors: malformed or limit_exceeded (its labels); those of
/// longest_encoder_window.
Result<TaskConfig> task_of_head(const model::ModelBundle& bundle, const model::ClassifierHead& head,
                                const OnNotice& note);

inline Error heads_are_not_trained() {
  return {Errc::unsupported, "an encoder cannot be trained; train a decoder instead"};
}

}  // namespace hippocrypt::task
