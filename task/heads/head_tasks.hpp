#pragma once
// The tasks as an encoder answers them: with a head on its hidden states.

#include "task/task.hpp"

namespace hippocrypt::task {

const Task& tagged_facts();
const Task& pooled_labels();
const Task& marked_assertions();
/// Returns the one of these that answers the task, which must take a head.
const Task& head_task(const TaskConfig& config);

/// Returns whether BERT's normaliser lowercases.
bool lowercases_text(const model::Tokenizer& tokenizer);

/// Returns a warning if text is lowercased for a vocabulary that has capitals.
std::optional<Notice> case_warning(const std::string& name, const model::Tokenizer& tokenizer);

/// Returns the task that a model's own head has learned, and warns of labels or a tokenizer that
/// seem wrong. Errors: malformed or limit_exceeded (its labels); those of
/// longest_encoder_window.
Result<TaskConfig> task_of_head(const model::ModelBundle& bundle, const model::ClassifierHead& head,
                                const OnNotice& note);

/// Returns the error for an encoder that cannot answer a task.
Error encoder_without_head(const std::string& name);
/// Returns the error for a model that has only learned assertions, and gets no mentions.
Error model_finds_no_mentions();

}  // namespace hippocrypt::task
