#pragma once
// The tasks as an encoder answers them: with a head on its hidden states.

#include "task/task.hpp"

namespace hippocrypt::task {

const Task& tagged_facts();
const Task& pooled_labels();

/// Returns whether BERT's normaliser lowercases.
bool lowercases_text(const model::Tokenizer& tokenizer);

/// Returns the task that a model's own head has learned, and warns of labels or a tokenizer that
/// seem wrong. Errors: malformed or limit_exceeded (its labels); those of
/// longest_encoder_window.
Result<TaskConfig> task_of_head(const model::ModelBundle& bundle, const model::ClassifierHead& head,
                                const OnNotice& note);

inline Error heads_are_not_trained() {
  return {Errc::unsupported, "an encoder cannot be trained; train a decoder instead"};
}

}  // namespace hippocrypt::task
